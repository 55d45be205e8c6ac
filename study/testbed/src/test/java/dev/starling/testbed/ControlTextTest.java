package dev.starling.testbed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ControlTextTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "ping",
                "ping 0 1",
                "publish 3 hello everybody",
                "publish hello everybody",
                "add",
                "snapshot",
                "snapshot 3",
                "kill 7",
                "cut 1 2",
                "heal 1 2",
                "heal",
                "partition 0-4 | 5,7,9-11",
                "topology random:3",
                "loss 0.05",
                "loss 0",
                "latency 20ms 120ms",
                "latency 500us 1000ms"
            })
    void what_is_written_is_what_was_read(String line) {
        assertThat(ControlText.format(ControlText.parse(line))).isEqualTo(line);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '~', textBlock = """
                    loss 5% ~ loss 0.05
                    latency 1s ~ latency 1000ms 1000ms
                    publish ~ publish hello again
                    partition 0 1 2|3 ~ partition 0-2 | 3
                    loss 5 % ~ loss 0.05
                    latency 20 ms - 120 ms ~ latency 20ms 120ms
                    """)
    void there_are_shorter_ways_to_say_the_same(String line, String written) {
        assertThat(ControlText.format(ControlText.parse(line))).isEqualTo(written);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '~', textBlock = """
                    '' ~ there is no command ""
                    dance ~ there is no command "dance"; the commands are ping, publish, snapshot, add, kill, cut, heal, partition, topology, loss and latency
                    ping 1 ~ "ping 1" needs the numbers of two peers
                    ping 1 1 ~ "ping 1 1" needs two different peers
                    kill ~ "kill" needs the number of a peer
                    kill -1 ~ "kill -1" needs the number of a peer
                    kill 1234567 ~ needs the number of a peer
                    add 3 ~ add takes no arguments
                    loss 2 ~ a fraction must be between 0 and 1
                    loss much ~ "much" is not a valid fraction
                    latency ~ needs one duration, or a minimum and a maximum
                    latency 20 ~ has no unit; write e.g. 20s
                    latency 20ms 10ms ~ expected one duration, or a minimum and a maximum
                    partition 0-3 | 3 ~ peer 3 is in two parts
                    partition 3-0 ~ a range of peers must be LOW-HIGH
                    partition all ~ each part of a partition must list peers
                    topology star ~ not a topology: "star"
                    """)
    void what_cannot_be_read_is_explained(String line, String why) {
        assertThatThrownBy(() -> ControlText.parse(line))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(why);
    }
}
