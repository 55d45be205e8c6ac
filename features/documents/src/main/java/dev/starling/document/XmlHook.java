package dev.starling.document;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A named map that an editor renders itself ({@code Y.XmlHook} in Yjs). It occurs only in documents from other
 * programs, and is read-only here. It is not thread-safe.
 */
public final class XmlHook extends SharedType {
    XmlHook(TypeNode node) {
        super(node);
    }

    /** Returns the name of the hook. */
    public String name() {
        return node.name;
    }

    @Override
    public Map<String, @Nullable Object> toPlain() {
        Map<String, @Nullable Object> all = CollectionEdits.entries(node);
        all.replaceAll((key, value) -> plain(value, SharedType::toPlain));
        return all;
    }
}
