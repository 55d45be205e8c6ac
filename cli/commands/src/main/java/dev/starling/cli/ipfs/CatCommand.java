package dev.starling.cli.ipfs;

import dev.starling.cli.frame.ByteSize;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.frame.TerminalSafeOutputStream;
import dev.starling.core.Bytes;
import dev.starling.ipfs.Ipfs;
import dev.starling.ipfs.IpfsPath;
import dev.starling.ipfs.IpldCodec;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** {@code starling ipfs cat}. */
@Command(
        header = "Write a file, or a range of it, to stdout.",
        description = "Fetches only the blocks of the range, and verifies each before it is written.",
        footer = {
            "  starling ipfs cat " + IpfsCommand.EXAMPLE + " --bootstrap /dnsaddr/bootstrap.libp2p.io > photo.jpg",
            "  starling ipfs cat " + IpfsCommand.EXAMPLE + " --offset 1KiB --length 100 --peer /ip4/192.0.2.7/tcp/4001"
        })
public final class CatCommand extends FetchAction {
    @Option(
            names = "--offset",
            paramLabel = "BYTES",
            converter = ByteSize.class,
            order = 1,
            description = "Number of bytes to skip at the start of the file. Default: 0.")
    private long offset;

    @Option(
            names = "--length",
            paramLabel = "BYTES",
            converter = ByteSize.class,
            order = 2,
            description = "Number of bytes to write. Default: the rest of the file.")
    private long length = Long.MAX_VALUE;

    @Option(
            names = "--codec",
            paramLabel = "NAME",
            converter = CodecName.class,
            order = 3,
            description = "Write the block or the value at the path as dag-json, dag-cbor, json or cbor.")
    private @Nullable IpldCodec codec;

    public CatCommand(Shell shell) {
        super(shell);
    }

    @Override
    public void checkValues() {
        if (codec != null && (offset != 0 || length != Long.MAX_VALUE)) {
            throw usage("--codec converts a whole value, so leave out --offset and --length");
        }
        super.checkValues();
    }

    @Override
    public int run(Console console) {
        IpfsPath path = content();
        if (console.json()) {
            throw usage("--json cannot be used here, because stdout carries the file; leave out --json, or use"
                    + " 'starling ipfs get'");
        }
        checkValues();
        checkFetchOptions();
        try (IpfsSession session = openSession(console)) {
            session.await(() -> {
                OutputStream out = shell().outForRemoteBytes();
                long bytes = write(session.ipfs(), path, out);
                if (out instanceof TerminalSafeOutputStream terminal) {
                    terminal.end();
                }
                out.flush();
                return bytes;
            });
            return ExitCode.DONE;
        }
    }

    private long write(Ipfs ipfs, IpfsPath path, OutputStream out) throws IOException {
        if (codec == null) {
            return ipfs.copyRange(path, offset, length, out);
        }
        Bytes value = ipfs.encode(path, codec);
        out.write(value.backingArray());
        return value.length();
    }

    /** Parses the name of a codec. */
    static final class CodecName implements ITypeConverter<IpldCodec> {
        CodecName() {}

        @Override
        public IpldCodec convert(String text) {
            return Arrays.stream(IpldCodec.values())
                    .filter(codec -> codec.toString().equals(text))
                    .findFirst()
                    .orElseThrow(() -> new TypeConversionException(
                            "\"" + text + "\" is not a codec; use dag-json, dag-cbor, json or cbor"));
        }
    }
}
