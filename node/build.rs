//! Sets linker options.

fn main() {
    // Without this, the loader applies 1.5 million relocations at startup, which takes longer than
    // most CLI commands. Release builds keep address randomization.
    let is = |name: &str, value: &str| std::env::var(name).is_ok_and(|actual| actual == value);
    if is("PROFILE", "debug") && is("TARGET", "x86_64-unknown-linux-gnu") {
        println!("cargo::rustc-link-arg-bins=-no-pie");
    }
    println!("cargo::rerun-if-changed=build.rs");
}
