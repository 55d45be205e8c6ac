package dev.starling.spaces;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.net.RealWorld;
import dev.starling.net.StateFolder;
import dev.starling.peer.Peer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("system")
class SpaceFilesOnSocketsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String LOCAL = "/ip4/127.0.0.1/tcp/0";

    @TempDir
    private Path folder;

    @Test
    void a_file_passes_from_a_writer_through_a_keeper_to_a_reader_without_a_store() throws IOException {
        byte[] video = new byte[5_000_000];
        new SplittableRandom(1).nextBytes(video);
        try (StateFolder annState = StateFolder.open(folder.resolve("ann"), warning -> {});
                StateFolder boxState = StateFolder.open(folder.resolve("box"), warning -> {});
                RealWorld world = RealWorld.open()) {
            Peer ann = world.peer(options -> options.srp(false).listen(LOCAL).store(annState.store()));
            Peer box = world.peer(options -> options.srp(false).listen(LOCAL).store(boxState.store()));
            Peer bob = world.peer(options -> options.srp(false).listen(LOCAL));
            Spaces.on(box).keep(ann.peerId()::equals, 64 << 20);
            Space family = Spaces.on(ann).create("Family", "Ann");
            family.addKeeper("Box", box.addresses().getFirst());
            Space joined = Spaces.on(bob).join(family.invite("Bob", Role.READER).link(), TIMEOUT);

            String reference = family.blobs()
                    .add(Files.write(folder.resolve("video"), video))
                    .reference();
            family.document("album").edit(document -> document.map("files").set("video", reference));
            assertThat(family.receipt().await(Receipt.Progress::kept, TIMEOUT)).isTrue();
            ann.close();

            Blob blob = joined.blobs().get(reference);
            try (SeekableByteChannel channel = blob.open()) {
                ByteBuffer last = ByteBuffer.allocate(8);
                assertThat(channel.position(video.length - 1).read(last)).isEqualTo(1);
                assertThat(last.get(0)).isEqualTo(video[video.length - 1]);
            }
            blob.saveTo(folder.resolve("copy"));
            assertThat(folder.resolve("copy")).hasBinaryContent(video);
            assertThat(blob.isLocal()).isTrue();
        }
    }
}
