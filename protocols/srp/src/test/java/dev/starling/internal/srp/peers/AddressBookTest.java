package dev.starling.internal.srp.peers;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.internal.srp.peers.AddressBook.Address;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class AddressBookTest {
    private static final long MINUTE = 60_000_000_000L;

    private final AddressBook book = new AddressBook(new byte[] {1});
    private final SplittableRandom random = new SplittableRandom(1);

    private static Address address(int network, int host, int port) {
        return new Address(Bytes.utf8("id"), new Endpoint(IpAddress.ofIpv4(0x20000000 + (network << 16) + host), port));
    }

    private static Address address(int network, int host) {
        return address(network, host, 9000);
    }

    @Test
    void one_network_fills_at_most_an_eighth_of_the_new_table_whatever_it_tells_of() {
        for (int i = 0; i < 5000; i++) {
            book.addNew(address(i, 1), address(7, i).at());
        }
        assertThat(book.size()).isBetween(AddressBook.NEW_PER_SOURCE / 2, AddressBook.NEW_PER_SOURCE);
        for (int i = 0; i < 5000; i++) {
            book.addNew(address(i, 2), address(i, 3).at());
        }
        assertThat(book.size()).as("many networks").isEqualTo(AddressBook.NEW);
    }

    @Test
    void one_network_fills_at_most_an_eighth_of_the_tried_table_and_one_host_one_place() {
        for (int port = 1024; port < 2000; port++) {
            book.markTried(address(7, 1, port));
        }
        assertThat(book.tried()).hasSize(1);
        for (int host = 0; host < 5000; host++) {
            book.markTried(address(7, host));
        }
        assertThat(book.tried()).hasSizeBetween(AddressBook.TRIED_PER_NETWORK / 2, AddressBook.TRIED_PER_NETWORK);
    }

    @Test
    void what_is_only_heard_of_is_not_tried_and_is_kept_once() {
        for (int source = 0; source < 100; source++) {
            book.addNew(address(1, 1), address(source, 2).at());
        }
        assertThat(book.size()).isEqualTo(1);
        assertThat(book.tried()).isEmpty();
        book.markTried(address(1, 1));
        assertThat(book.size()).isEqualTo(1);
        assertThat(book.tried()).containsExactly(address(1, 1));
    }

    @Test
    void a_tried_address_keeps_its_place_until_it_has_failed_three_times_while_others_answered_us() {
        Address holder = address(1, 1, 9000);
        Address rival = address(1, 1, 9001);
        book.markTried(holder);
        long now = 0;
        for (int i = 0; i < 10; i++) {
            now += 60 * MINUTE;
            assertThat(book.draw(random, any -> true, /* online= */ false, now)).isEqualTo(holder);
        }
        for (int failures = 0; failures < AddressBook.FAILURES_MAX; failures++) {
            book.markTried(rival);
            assertThat(book.tried()).containsExactly(holder);
            now += 60 * MINUTE;
            assertThat(book.draw(random, any -> true, /* online= */ true, now)).isEqualTo(holder);
        }
        book.markTried(rival);
        assertThat(book.tried()).containsExactly(rival);
    }

    @Test
    void an_address_that_does_not_answer_is_asked_ever_more_rarely_down_to_once_in_16_minutes() {
        book.addNew(address(1, 1), address(2, 2).at());
        List<Integer> minutes = new ArrayList<>();
        for (int minute = 0; minute < 50; minute++) {
            if (book.draw(random, any -> true, /* online= */ true, minute * MINUTE) != null) {
                minutes.add(minute);
            }
        }
        assertThat(minutes).containsExactly(0, 1, 3, 7, 15, 31, 47);
    }

    @Test
    void one_tried_address_is_drawn_as_often_as_a_table_full_of_new_ones() {
        Address tried = address(1, 1);
        book.markTried(tried);
        for (int i = 2; i < 2000; i++) {
            book.addNew(address(i, 1), address(i, 2).at());
        }
        int drawn = 0;
        for (int i = 0; i < 1000; i++) {
            drawn += tried.equals(book.draw(random, any -> true, /* online= */ false, i * MINUTE)) ? 1 : 0;
        }
        assertThat(drawn).isBetween(450, 550);
    }

    @Test
    void places_depend_on_the_secret() {
        AddressBook other = new AddressBook(new byte[] {2});
        for (int i = 0; i < 1000; i++) {
            book.markTried(address(i, 1));
            other.markTried(address(i, 1));
        }
        assertThat(book.tried()).hasSize(AddressBook.TRIED).isNotEqualTo(other.tried());
    }
}
