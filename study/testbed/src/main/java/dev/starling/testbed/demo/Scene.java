package dev.starling.testbed.demo;

import java.util.Arrays;
import java.util.List;

/** The state of a demonstration at one moment. The page decides where the nodes are drawn. */
public record Scene(List<Node> nodes, List<Link> links, List<Group> groups, List<Table> tables) {
    /** The meaning of an element, which selects its colour. */
    public enum Tone {
        PLAIN,
        /** The element that the step is about. */
        FOCUS,
        /** Known or pending. */
        ACTIVE,
        SUCCESS,
        FAILURE,
        /** Offline or out of date. */
        ABSENT
    }

    /** The kind of a node, which selects its symbol. */
    public enum Shape {
        PEER,
        ROUTER,
        SERVER,
        KEY
    }

    /**
     * A host, router or key.
     *
     * @param detail a second line, such as an address or the leading bits of an ID
     */
    public record Node(String id, String label, String detail, Shape shape, Tone tone) {
        static Node numbered(int peer, String detail, Tone tone) {
            return new Node(String.valueOf(peer), String.valueOf(peer), detail, Shape.PEER, tone);
        }
    }

    /** An entry of the legend, which says what nodes of this tone and shape stand for. */
    public record Key(Tone tone, Shape shape, String text) {}

    /** A line through these nodes. */
    public record Link(List<String> path, Tone tone) {}

    /** Nodes that belong together, such as those of a home network or of a bucket's range. */
    public record Group(String label, List<String> nodes) {}

    /**
     * A table.
     *
     * @param empty the text that replaces the rows if there are none
     */
    public record Table(String title, List<String> columns, List<Row> rows, String empty) {}

    /** A row of a table. */
    public record Row(List<String> cells, Tone tone) {
        static Row of(Tone tone, Object... cells) {
            return new Row(Arrays.stream(cells).map(String::valueOf).toList(), tone);
        }
    }
}
