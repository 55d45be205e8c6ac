// Reads a number and says how many primes there are up to it.
package main

import (
	"fmt"
	"os"
)

func isPrime(n uint64) bool {
	for i := uint64(2); i*i <= n; i++ {
		if n%i == 0 {
			return false
		}
	}
	return true
}

func main() {
	var last uint64
	if _, err := fmt.Scan(&last); err != nil {
		fmt.Fprintln(os.Stderr, "a number is wanted")
		os.Exit(2)
	}
	count := 0
	for n := uint64(2); n <= last; n++ {
		if isPrime(n) {
			count++
		}
	}
	fmt.Println(count)
}
