package dev.starling.document;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Something that an editor draws itself, by its name, with values by key; from documents of others. */
public final class XmlHook extends SharedType {
    XmlHook(Node node) {
        super(node);
    }

    public String name() {
        return node.name;
    }

    @Override
    public Map<String, @Nullable Object> toPlain() {
        Map<String, @Nullable Object> all = ListEdit.entries(node);
        all.replaceAll((key, value) -> plain(value, SharedType::toPlain));
        return all;
    }
}
