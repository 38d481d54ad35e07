//! Refuses deeply nested brackets before a YAML file is parsed. The parser applies its own limit
//! only after scanning the whole file, which takes time quadratic in their depth.

use crate::pack::fault::{PackFault, PackFaults};

/// Far above the parser's limit of 128, because brackets in strings and comments count too.
const MAX_OPEN_BRACKETS: usize = 1_024;

/// Checks every YAML file of a pack.
pub(super) fn check(files: &[(String, Vec<u8>)]) -> Result<(), PackFaults> {
    let is_yaml = |path: &str| path.ends_with(".yaml") || path.ends_with(".yml");
    for (file, content) in files.iter().filter(|(path, _)| is_yaml(path)) {
        let mut line = 1;
        let mut open = 0_usize;
        for byte in content {
            match byte {
                b'\n' => line += 1,
                b'[' | b'{' => open += 1,
                b']' | b'}' => open = open.saturating_sub(1),
                _ => {}
            }
            if open > MAX_OPEN_BRACKETS {
                let message =
                    format!("brackets are nested more than {MAX_OPEN_BRACKETS} levels deep");
                return Err(PackFaults(vec![PackFault { file: file.clone(), line, message }]));
            }
        }
    }
    Ok(())
}
