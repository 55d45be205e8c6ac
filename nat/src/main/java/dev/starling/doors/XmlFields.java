package dev.starling.doors;

import java.io.ByteArrayInputStream;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.xml.stream.XMLInputFactory;
import javax.xml.stream.XMLStreamConstants;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;

/**
 * XML as a list of elements with the texts of their children by name: all that descriptions and answers of routers need. Prefixes are
 * left out, as routers choose them freely. A document type is refused, and with it entities that grow or name files.
 */
final class XmlFields {
    private static final int DEPTH_MAX = 32;

    private XmlFields() {}

    /** In the order in which the elements end; empty where it is no such document. */
    static Optional<List<Map<String, String>>> of(byte[] document) {
        XMLInputFactory factory = XMLInputFactory.newDefaultFactory();
        factory.setProperty(XMLInputFactory.SUPPORT_DTD, false);
        factory.setProperty(XMLInputFactory.IS_SUPPORTING_EXTERNAL_ENTITIES, false);
        factory.setProperty(XMLInputFactory.IS_COALESCING, true);
        factory.setXMLResolver((publicId, systemId, base, namespace) -> new ByteArrayInputStream(new byte[0]));
        // XML allows nothing before the declaration, but routers send blank lines there.
        int start = 0;
        while (start < document.length && Character.isWhitespace(document[start])) {
            start++;
        }
        try {
            return read(
                    factory.createXMLStreamReader(new ByteArrayInputStream(document, start, document.length - start)));
        } catch (XMLStreamException | RuntimeException malformed) {
            // The JDK's reader answers some malformed documents with exceptions of its own.
            return Optional.empty();
        }
    }

    private static Optional<List<Map<String, String>>> read(XMLStreamReader in) throws XMLStreamException {
        List<Map<String, String>> all = new ArrayList<>();
        Deque<Map<String, String>> open = new ArrayDeque<>();
        StringBuilder text = new StringBuilder();
        while (in.hasNext()) {
            switch (in.next()) {
                case XMLStreamConstants.DTD -> {
                    return Optional.empty();
                }
                case XMLStreamConstants.START_ELEMENT -> {
                    text.setLength(0);
                    open.push(new LinkedHashMap<>());
                    if (open.size() > DEPTH_MAX) {
                        return Optional.empty();
                    }
                }
                case XMLStreamConstants.CHARACTERS -> text.append(in.getText());
                case XMLStreamConstants.END_ELEMENT -> {
                    Map<String, String> ended = open.pop();
                    if (!ended.isEmpty()) {
                        all.add(ended);
                    } else if (!open.isEmpty()) {
                        open.peek()
                                .putIfAbsent(in.getLocalName(), text.toString().strip());
                    }
                    if (open.isEmpty()) {
                        // Some routers send a NUL byte or other garbage after the root element.
                        return Optional.of(all);
                    }
                    text.setLength(0);
                }
                default -> {
                    // Comments and instructions say nothing here.
                }
            }
        }
        return Optional.of(all);
    }
}
