// Emulates a wide-area link between two TUN devices, also on kernels without netem. wan.sh builds and starts it.
//
//   wan DEVICE_A DEVICE_B ROUND_TRIP_MS MBIT_PER_S LOSS_PERCENT
//
// Each direction is a bottleneck with a drop-tail queue of one bandwidth-delay product, followed by a fixed delay. Packets are lost
// independently of each other, from a fixed seed. While packets are in flight, the process wakes up once per TICK_NS and not once per
// packet, which adds at most two ticks to a packet's delay. On SIGTERM it prints its counters and exits.
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <linux/if_tun.h>
#include <net/if.h>
#include <poll.h>
#include <signal.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <time.h>
#include <unistd.h>

#define TICK_NS 250000
#define QUEUE_NS_MIN 5e6
#define PACKET_BYTES_MAX 1500
// The reads of one direction in one tick, so that a flood cannot delay the other direction.
#define READS_MAX 512

// A record of the ring buffer. Records are packed, so small packets take little memory.
struct packet {
    int64_t arrival_ns;
    int64_t length;
    unsigned char bytes[];
};

struct direction {
    const char *name;
    int input, output;
    unsigned short random[3];
    // The time at which the bottleneck has transmitted everything in its queue.
    double idle_ns;
    unsigned char *ring;
    size_t oldest, next, packets;
    unsigned long long delivered, lost, overflowed, undeliverable;
};

static double delay_ns, queue_ns, ns_per_byte, loss;
static size_t ring_bytes;
static volatile sig_atomic_t stopped;

static void stop(int signal_number) { stopped = signal_number; }

static void fail(const char *what) {
    perror(what);
    exit(1);
}

static int64_t clock_ns(void) {
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return (int64_t) now.tv_sec * 1000000000 + now.tv_nsec;
}

static double number(const char *name, const char *text, double min, double max) {
    char *end;
    double value = strtod(text, &end);
    if (end == text || *end != '\0' || !(value >= min && value <= max)) {
        fprintf(stderr, "wan: %s must be a number from %g to %g, not \"%s\"\n", name, min, max, text);
        exit(2);
    }
    return value;
}

static int create_device(const char *name) {
    int device = open("/dev/net/tun", O_RDWR | O_NONBLOCK);
    if (device < 0) fail("wan: /dev/net/tun");
    struct ifreq settings = {0};
    snprintf(settings.ifr_name, sizeof settings.ifr_name, "%s", name);
    settings.ifr_flags = IFF_TUN | IFF_NO_PI;
    if (ioctl(device, TUNSETIFF, &settings) != 0) fail(name);
    return device;
}

static size_t record_bytes(size_t length) { return (sizeof(struct packet) + length + 7) & ~(size_t) 7; }

// Returns the offset of the record that follows one. The last record may extend into the slack behind ring_bytes.
static size_t following(size_t offset, const struct packet *packet) {
    offset += record_bytes(packet->length);
    return offset < ring_bytes ? offset : 0;
}

static bool ring_is_full(const struct direction *link) {
    return link->packets > 0 && link->oldest >= link->next && link->oldest - link->next < record_bytes(PACKET_BYTES_MAX);
}

static void accept_packets(struct direction *link, int64_t now_ns) {
    static unsigned char discarded[PACKET_BYTES_MAX];
    if (link->idle_ns < now_ns) link->idle_ns = now_ns;
    for (int reads = 0; reads < READS_MAX; reads++) {
        bool full = link->idle_ns - now_ns > queue_ns || ring_is_full(link);
        struct packet *packet = (struct packet *) (link->ring + link->next);
        ssize_t length = read(link->input, full ? discarded : packet->bytes, PACKET_BYTES_MAX);
        if (length < 0 && errno != EAGAIN && errno != EINTR) fail(link->name);
        if (length <= 0) return;
        if (full) {
            link->overflowed++;
        } else if (erand48(link->random) < loss) {
            link->lost++;
        } else {
            link->idle_ns += length * ns_per_byte;
            packet->arrival_ns = link->idle_ns + delay_ns;
            packet->length = length;
            link->next = following(link->next, packet);
            link->packets++;
        }
    }
}

// Delivers the packets that are due, and returns the arrival time of the next one.
static int64_t deliver_packets(struct direction *link, int64_t now_ns) {
    for (; link->packets > 0; link->packets--) {
        struct packet *packet = (struct packet *) (link->ring + link->oldest);
        if (packet->arrival_ns > now_ns) return packet->arrival_ns;
        if (write(link->output, packet->bytes, packet->length) == packet->length) {
            link->delivered++;
        } else {
            link->undeliverable++;
        }
        link->oldest = following(link->oldest, packet);
    }
    return INT64_MAX;
}

// Sleeps for a tick, and then until a packet is due or a host sends one.
static void wait_for_work(const struct direction links[2], int64_t woken_ns, int64_t due_ns) {
    int64_t tick_ns = woken_ns + TICK_NS;
    struct timespec tick = {tick_ns / 1000000000, tick_ns % 1000000000};
    clock_nanosleep(CLOCK_MONOTONIC, TIMER_ABSTIME, &tick, NULL);
    if (due_ns <= tick_ns) return;
    // The limit of 100 ms covers a signal that arrives just before the call.
    struct timespec timeout = {0, due_ns - tick_ns < 100000000 ? due_ns - tick_ns : 100000000};
    struct pollfd inputs[2] = {{.fd = links[0].input, .events = POLLIN}, {.fd = links[1].input, .events = POLLIN}};
    ppoll(inputs, 2, &timeout, NULL);
}

int main(int count, char **arguments) {
    if (count != 6) {
        fputs("usage: wan DEVICE_A DEVICE_B ROUND_TRIP_MS MBIT_PER_S LOSS_PERCENT\n", stderr);
        return 2;
    }
    delay_ns = number("the round trip in ms", arguments[3], 0, 2000) * 1e6 / 2;
    ns_per_byte = 8000 / number("the rate in Mbit/s", arguments[4], 0.01, 10000);
    loss = number("the loss in percent", arguments[5], 0, 100) / 100;
    queue_ns = 2 * delay_ns > QUEUE_NS_MIN ? 2 * delay_ns : QUEUE_NS_MIN;
    // The factor covers the record headers of the smallest packets.
    ring_bytes = 2 * (delay_ns + queue_ns) / ns_per_byte + (1 << 16);

    int a = create_device(arguments[1]), b = create_device(arguments[2]);
    struct direction links[2] = {
        {.name = "a to b", .input = a, .output = b, .random = {1, 2, 3}},
        {.name = "b to a", .input = b, .output = a, .random = {4, 5, 6}},
    };
    for (int i = 0; i < 2; i++) {
        links[i].ring = malloc(ring_bytes + record_bytes(PACKET_BYTES_MAX));
        if (links[i].ring == NULL) fail("wan: the packet buffer");
    }
    signal(SIGTERM, stop);
    puts("ready");
    fflush(stdout);

    while (!stopped) {
        int64_t now_ns = clock_ns(), due_ns = INT64_MAX;
        for (int i = 0; i < 2; i++) {
            accept_packets(&links[i], now_ns);
            int64_t next_ns = deliver_packets(&links[i], now_ns);
            if (next_ns < due_ns) due_ns = next_ns;
        }
        wait_for_work(links, now_ns, due_ns);
    }
    for (int i = 0; i < 2; i++) {
        printf("%s: %llu delivered, %llu lost at random, %llu dropped by the full queue, %llu refused by the device\n", links[i].name,
               links[i].delivered, links[i].lost, links[i].overflowed, links[i].undeliverable);
    }
    return 0;
}
