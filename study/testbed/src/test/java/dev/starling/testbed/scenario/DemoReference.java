package dev.starling.testbed.scenario;

import dev.starling.testbed.demo.DemoKind;
import dev.starling.testbed.run.Protocol;

/** Prints the commands of the demonstrations in Markdown. docs/build-site inserts them into the site. */
final class DemoReference {
    private DemoReference() {}

    public static void main(String[] arguments) {
        System.out.print(markdown());
    }

    static String markdown() {
        StringBuilder text = new StringBuilder();
        for (DemoKind kind : DemoKind.ALL) {
            text.append("\n### `" + kind.label() + "`\n\nIt starts with " + kind.peers() + " peers.\n\n");
            for (Protocol.Form command : kind.forms()) {
                text.append("- `" + command.syntax() + "`: " + command.effect() + "\n");
            }
        }
        return text.toString();
    }
}
