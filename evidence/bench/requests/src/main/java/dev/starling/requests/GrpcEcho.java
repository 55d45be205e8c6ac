package dev.starling.requests;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.Grpc;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.TlsChannelCredentials;
import io.grpc.TlsServerCredentials;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCalls;
import java.io.ByteArrayInputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.function.UnaryOperator;

/**
 * A unary call of grpc-java with its default executors. Like Starling's RPC, it has a deadline, raw bytes, and a handler that may block.
 *
 * @param pem the server's certificate and key
 * @param trusted that certificate alone
 */
record GrpcEcho(File pem, File trusted) implements Echo {
    private static final MethodDescriptor<byte[], byte[]> METHOD = MethodDescriptor.newBuilder(new Raw(), new Raw())
            .setType(MethodDescriptor.MethodType.UNARY)
            .setFullMethodName("Echo/Call")
            .build();

    private static final class Raw implements MethodDescriptor.Marshaller<byte[]> {
        @Override
        public InputStream stream(byte[] value) {
            return new ByteArrayInputStream(value);
        }

        @Override
        public byte[] parse(InputStream message) {
            try {
                // The length is known, and readAllBytes would allocate a large buffer.
                return message.readNBytes(message.available());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    @Override
    public String serve() throws IOException {
        ServerServiceDefinition service = ServerServiceDefinition.builder("Echo")
                .addMethod(METHOD, ServerCalls.asyncUnaryCall((request, response) -> {
                    response.onNext(request);
                    response.onCompleted();
                }))
                .build();
        Server server = Grpc.newServerBuilderForPort(0, TlsServerCredentials.create(pem, pem))
                .addService(service)
                .build();
        return "127.0.0.1:" + server.start().getPort();
    }

    @Override
    public UnaryOperator<byte[]> connect(String address) throws IOException {
        Channel channel = Grpc.newChannelBuilder(
                        address,
                        TlsChannelCredentials.newBuilder().trustManager(trusted).build())
                .build();
        return request ->
                ClientCalls.blockingUnaryCall(channel, METHOD, CallOptions.DEFAULT.withDeadlineAfter(TIMEOUT), request);
    }
}
