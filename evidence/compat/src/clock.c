/*
 * A preloaded library that shifts the wall clock by CLOCK_SHIFT_S seconds. Stored packets and records expire within days, so a fixture
 * that contains them is written and read at a fixed date. A Java agent would keep the JVM from using its AOT cache.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <stdlib.h>
#include <time.h>

static int (*real_clock_gettime)(clockid_t, struct timespec *);
static long shift_s;

__attribute__((constructor)) static void initialize(void) {
    const char *shift = getenv("CLOCK_SHIFT_S");
    shift_s = shift ? atol(shift) : 0;
    real_clock_gettime = dlsym(RTLD_NEXT, "clock_gettime");
}

int clock_gettime(clockid_t clock, struct timespec *time) {
    /* Another library's constructor may run first. */
    if (!real_clock_gettime) {
        initialize();
    }
    int result = real_clock_gettime(clock, time);
    if (result == 0 && clock == CLOCK_REALTIME) {
        time->tv_sec += shift_s;
    }
    return result;
}
