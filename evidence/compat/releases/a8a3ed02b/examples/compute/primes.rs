//! Reads a number and says how many primes there are up to it.

fn is_prime(n: u64) -> bool {
    (2..).take_while(|i| i * i <= n).all(|i| n % i != 0)
}

fn main() {
    let mut text = String::new();
    std::io::stdin().read_line(&mut text).expect("text");
    match text.trim().parse::<u64>() {
        Ok(last) => println!("{}", (2..=last).filter(|&n| is_prime(n)).count()),
        Err(_) => {
            eprintln!("a number is wanted");
            std::process::exit(2);
        }
    }
}
