package dev.starling.internal.nat.portmapping;

import java.io.ByteArrayInputStream;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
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
 * Parses XML into a list of elements, each a map from child names to their text. This is sufficient for the
 * descriptions and responses of routers. Namespace prefixes are dropped, because routers choose them freely. A DTD is
 * rejected, which prevents entity expansion and external entity attacks.
 */
final class XmlFields {
    private static final int DEPTH_MAX = 32;

    private XmlFields() {}

    /** Returns the elements in the order of their end tags, or empty if the document is malformed or rejected. */
    static Optional<List<Map<String, String>>> of(byte[] document) {
        XMLInputFactory factory = XMLInputFactory.newDefaultFactory();
        factory.setProperty(XMLInputFactory.SUPPORT_DTD, false);
        factory.setProperty(XMLInputFactory.IS_SUPPORTING_EXTERNAL_ENTITIES, false);
        factory.setProperty(XMLInputFactory.IS_COALESCING, true);
        factory.setXMLResolver((publicId, systemId, base, namespace) -> new ByteArrayInputStream(new byte[0]));
        // The fields in use are ASCII, so this decoding also works if a router's name is not valid UTF-8.
        // Some routers send blank lines before the declaration, or do not escape the ampersands in names.
        String text = new String(document, StandardCharsets.ISO_8859_1);
        String wellFormed = text.substring(Math.max(0, text.indexOf('<'))).replaceAll("&(?!#?\\w{1,8};)", "&amp;");
        try {
            return read(factory.createXMLStreamReader(new StringReader(wellFormed)));
        } catch (XMLStreamException | RuntimeException malformed) {
            // The JDK's parser throws runtime exceptions for some malformed documents.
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
                    // Comments and processing instructions are ignored.
                }
            }
        }
        return Optional.of(all);
    }
}
