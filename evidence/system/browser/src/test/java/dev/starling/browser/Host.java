package dev.starling.browser;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A network namespace in which programs run: that of the tests, or a host that evidence/system/nat/lab.sh has created. */
record Host(String name) {
    static final Host LOCAL = new Host("local");

    ProcessBuilder command(String program, String... arguments) {
        List<String> line = new ArrayList<>(equals(LOCAL) ? List.of() : List.of("ip", "netns", "exec", name));
        line.add(program);
        line.addAll(List.of(arguments));
        return new ProcessBuilder(line);
    }

    ProcessBuilder starling(String... arguments) {
        return command(Environment.variable("STARLING"), arguments);
    }

    /** Runs a program, which must succeed, and returns its output. */
    String run(String program, String... arguments) {
        return Child.output(command(program, arguments));
    }

    /** Returns a script that starts, on this host, the program that an environment variable names. */
    Path wrapper(String variable) {
        String line =
                String.join(" ", command("\"$" + variable + "\"", "\"$@\"").command());
        return Environment.writePrivate(Environment.temporary(variable + "-" + name), "#!/bin/sh\nexec " + line + "\n");
    }

    /** Runs the body while this host loses a percentage of its UDP datagrams in each direction. */
    void withLoss(int percent, Runnable body) {
        String rule = "meta l4proto udp numgen random mod 100 <= " + (percent - 1) + " drop;";
        run("nft", """
                table ip loss {
                  chain input { type filter hook input priority 0; %s }
                  chain output { type filter hook output priority 0; %s }
                }""".formatted(rule, rule));
        try {
            body.run();
        } finally {
            run("nft", "delete table ip loss");
        }
    }
}
