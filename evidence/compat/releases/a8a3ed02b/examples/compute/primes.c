/* Reads a number and says how many primes there are up to it. */
#include <stdlib.h>
#include <unistd.h>

static int is_prime(unsigned n) {
  if (n < 2) return 0;
  for (unsigned i = 2; (unsigned long long)i * i <= n; i++)
    if (n % i == 0) return 0;
  return 1;
}

int main(void) {
  char text[32] = {0};
  if (read(0, text, sizeof text - 1) <= 0 || text[0] < '0' || text[0] > '9') {
    write(2, "a number is wanted\n", 19);
    return 2;
  }
  unsigned last = (unsigned)strtoul(text, 0, 10), count = 0;
  for (unsigned n = 0; n <= last; n++) count += is_prime(n);
  char *at = text + sizeof text;
  *--at = '\n';
  do *--at = '0' + count % 10; while (count /= 10);
  write(1, at, text + sizeof text - at);
  return 0;
}
