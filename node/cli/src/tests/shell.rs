//! Extracts `lakewright` commands from the shell examples in a Markdown page.

use std::iter::Peekable;
use std::mem::take;
use std::str::Chars;

type Input<'a> = Peekable<Chars<'a>>;

/// Replaces variables and command substitutions. It is valid as a name, number or path.
const PLACEHOLDER: char = '1';

/// Returns the words of each `lakewright` command in the page's `sh` code blocks.
pub(super) fn invocations(markdown: &str) -> Vec<Vec<String>> {
    let mut commands = Vec::new();
    let mut lines = markdown.lines().map(str::trim);
    while lines.any(|line| line == "```sh") {
        let mut script = String::new();
        let mut heredoc_end = None;
        for line in lines.by_ref().take_while(|line| *line != "```") {
            if heredoc_end.is_some() {
                heredoc_end = heredoc_end.filter(|end| *end != line);
                continue;
            }
            heredoc_end = heredoc_delimiter(line);
            script.extend([line, "\n"]);
        }
        assert_eq!(heredoc_end, None, "unterminated here-document in:\n{script}");
        split(&mut script.chars().peekable(), &mut commands);
    }
    commands.iter().filter_map(|words| strip_wrappers(words)).collect()
}

fn heredoc_delimiter(line: &str) -> Option<&str> {
    let word = line.split_once("<<")?.1.split_whitespace().next()?.trim_matches(['-', '\'', '"']);
    word.starts_with(char::is_alphabetic).then_some(word)
}

/// Removes the words before the program name. Returns `None` for other programs.
fn strip_wrappers(words: &[String]) -> Option<Vec<String>> {
    let names: Vec<&str> = words.iter().map(String::as_str).collect();
    let skip = match names[..] {
        [assignment, ..] if assignment.contains('=') => 1,
        [path, ..] if path.rsplit('/').next() == Some("lakewright") => return Some(words.to_vec()),
        ["sudo", "-u", _, ..] => 3,
        ["sudo" | "env" | "exec" | "time" | "if" | "then" | "while" | "until" | "do", ..] => 1,
        ["podman", "run" | "exec", ..] => names.iter().rposition(|name| *name == "lakewright")?,
        _ => return None,
    };
    strip_wrappers(&words[skip..])
}

/// Appends simple commands, without redirections, until the input or the current subshell ends.
fn split(input: &mut Input<'_>, commands: &mut Vec<Vec<String>>) {
    let mut words = Vec::new();
    let mut is_redirect = false;
    while input.peek().is_some() {
        if input.next_if_eq(&'#').is_some() {
            while input.next_if(|c| *c != '\n').is_some() {}
        }
        if let Some(word) = read_word(input, commands) {
            let is_descriptor = input.peek() == Some(&'>') && word.parse::<u8>().is_ok();
            if !take(&mut is_redirect) && !is_descriptor {
                words.push(word);
            }
        }
        match input.next() {
            Some('<' | '>') => {
                input.next_if_eq(&'&');
                is_redirect = input.peek() != Some(&'(');
            }
            Some('\n' | ';' | '|' | '&') => commands.push(take(&mut words)),
            Some('(') => split(input, commands),
            Some(')') => break,
            _ => {}
        }
    }
    commands.push(words);
}

/// Reads one word and removes its quotes. Command substitutions are appended to `commands`.
fn read_word(input: &mut Input<'_>, commands: &mut Vec<Vec<String>>) -> Option<String> {
    let mut word = String::new();
    let mut quote = None;
    let mut was_quoted = false;
    while let Some(c) = input.next_if(|c| quote.is_some() || !" \t\n;|&<>()".contains(*c)) {
        match c {
            _ if quote == Some(c) => quote = None,
            _ if quote == Some('\'') => word.push(c),
            '\'' | '"' if quote.is_none() => {
                quote = Some(c);
                was_quoted = true;
            }
            '\\' => word.extend(input.next().filter(|c| *c != '\n')),
            '$' => {
                if input.next_if_eq(&'(').is_some() {
                    split(input, commands);
                } else if input.next_if_eq(&'{').is_some() {
                    while input.next().is_some_and(|c| c != '}') {}
                } else {
                    while input.next_if(|c| c.is_alphanumeric() || *c == '_').is_some() {}
                }
                word.push(PLACEHOLDER);
            }
            _ => word.push(c),
        }
    }
    assert_eq!(quote, None, "unterminated quote in: {word}");
    (was_quoted || !word.is_empty()).then_some(word)
}

#[test]
fn commands_are_extracted_from_shell_syntax() {
    let page = r#"
lakewright in prose
```sh
# lakewright in a comment's text
lakewright sql "a 'b' | \"c\" # d" '$e' "" # comment
cat x | A=b lakewright load - \
  --name ${NAME}_x > out 2>&1 && sudo -u lakewright bin/lakewright stop
export T="$(lakewright token create --user $USER)"; source <(lakewright completions bash)
cat <<'EOF'
lakewright in a here-document's text
EOF
systemctl start lakewright
podman exec lakewright lakewright status
```
```text
lakewright in output
```"#;
    let parsed: Vec<String> = invocations(page).iter().map(|words| words[1..].join(",")).collect();
    let expected = [
        r#"sql,a 'b' | "c" # d,$e,"#,
        "load,-,--name,1_x",
        "stop",
        "token,create,--user,1",
        "completions,bash",
        "status",
    ];
    assert_eq!(parsed, expected);
}
