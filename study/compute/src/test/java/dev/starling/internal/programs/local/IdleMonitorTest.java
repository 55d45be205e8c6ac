package dev.starling.internal.programs.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** When a computer is lent, and when its owner comes first. */
class IdleMonitorTest {
    @TempDir
    private Path folder;

    /** A computer played by hand. */
    private static final class Played implements IdleMonitor.Computer {
        double used;
        boolean battery;
        LocalTime time = LocalTime.NOON;

        @Override
        public double usedByOthers() {
            return used;
        }

        @Override
        public boolean onBattery() {
            return battery;
        }

        @Override
        public LocalTime time() {
            return time;
        }
    }

    @Test
    void it_stops_when_others_need_the_computer_for_ten_seconds_and_goes_on_after_a_quiet_minute() {
        Played computer = new Played();
        IdleMonitor use = new IdleMonitor(computer, null);
        assertThat(use.pauseReason()).isEmpty();
        computer.used = 0.9;
        assertThat(use.pauseReason()).as("a twitch").isEmpty();
        assertThat(use.pauseReason()).isEqualTo("the computer is in use");
        computer.used = 0.1;
        for (int i = 0; i < 11; i++) {
            assertThat(use.pauseReason()).isEqualTo("the computer is in use");
        }
        assertThat(use.pauseReason()).isEmpty();
    }

    @Test
    void it_waits_on_battery_and_outside_of_the_hours() {
        Played computer = new Played();
        IdleMonitor use = new IdleMonitor(computer, new DailyTimeRange(LocalTime.of(22, 0), LocalTime.of(7, 0)));
        assertThat(use.pauseReason()).isEqualTo("the time is outside 22:00-07:00");
        computer.time = LocalTime.of(6, 59);
        assertThat(use.pauseReason()).isEmpty();
        computer.battery = true;
        assertThat(use.pauseReason()).isEqualTo("the computer is on battery");
    }

    @Test
    void hours_may_go_past_midnight() {
        DailyTimeRange night = DailyTimeRange.parse("22:00-07:00");
        assertThat(night.contains(LocalTime.of(22, 0))).isTrue();
        assertThat(night.contains(LocalTime.MIDNIGHT)).isTrue();
        assertThat(night.contains(LocalTime.of(7, 0))).isFalse();
        DailyTimeRange day = DailyTimeRange.parse("08:00-17:30");
        assertThat(day.contains(LocalTime.of(17, 29))).isTrue();
        assertThat(day.contains(LocalTime.of(7, 59))).isFalse();
        for (String wrong : new String[] {"", "8-17", "08:00", "08:00-08:00", "08:00-17:00-18:00", "25:00-07:00"}) {
            assertThatThrownBy(() -> DailyTimeRange.parse(wrong))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("22:00-07:00");
        }
    }

    private void supply(String name, String type, String status, String scope) throws IOException {
        Path supply = Files.createDirectories(folder.resolve(name));
        Files.writeString(supply.resolve("type"), type + "\n");
        Files.writeString(supply.resolve("status"), status + "\n");
        Files.writeString(supply.resolve("scope"), scope + "\n");
    }

    @Test
    void a_battery_that_gets_empty_counts_but_not_that_of_a_mouse() throws IOException {
        assertThat(new Battery(folder).isDischarging()).isFalse();
        supply("hidpp_battery_0", "Battery", "Discharging", "Device");
        supply("AC", "Mains", "Unknown", "System");
        supply("BAT0", "Battery", "Charging", "System");
        assertThat(new Battery(folder).isDischarging()).isFalse();
        supply("BAT0", "Battery", "Discharging", "System");
        assertThat(new Battery(folder).isDischarging()).isTrue();
    }
}
