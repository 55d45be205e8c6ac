package dev.starling.requests;

import java.io.File;
import java.io.IOException;

/**
 * A program of {@code evidence/bench/plain-jvm}: {@code grpc|LISTEN_ADDRESS PEM_FILE [SERVER_ADDRESS]}. The server prints its address,
 * and the client prints a line when it has one response. Unlike {@link EchoMain}, it loads no JSON parser, which would delay its start.
 */
public final class FirstResponse {
    private FirstResponse() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        Echo echo = arguments[0].equals("grpc")
                ? new GrpcEcho(new File(arguments[1]), new File(arguments[1] + ".crt"))
                : new StarlingEcho(StarlingEcho.Kind.RPC, arguments[0]);
        if (arguments.length == 2) {
            System.out.println(echo.serve());
            Thread.sleep(Long.MAX_VALUE);
        }
        System.out.println(echo.connect(arguments[2]).apply(new byte[Load.REQUEST_BYTES]).length);
        System.exit(0);
    }
}
