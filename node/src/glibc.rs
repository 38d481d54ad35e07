//! Defines the two functions that would otherwise require glibc 2.35. Amazon Linux 2023 and RHEL 9
//! have 2.34.
#![expect(unsafe_code, reason = "the definitions replace those of the C library")]

#[unsafe(no_mangle)]
extern "C" fn hypot(x: f64, y: f64) -> f64 {
    libm::hypot(x, y)
}

#[unsafe(no_mangle)]
extern "C" fn hypotf(x: f32, y: f32) -> f32 {
    libm::hypotf(x, y)
}
