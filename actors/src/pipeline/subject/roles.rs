//! Determines from the name of a column or field whether its value says whom a record is about, like
//! `email`, or refers to someone else, like `owner_email`.

/// What a record is to the person whose identifier it has, from weakest to strongest.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Role {
    /// The name does not say.
    Unknown,
    /// It is about something else, which they own, manage or have worked on.
    Reference,
    /// It is about them.
    Own,
}

/// Words for a person who has a part in what a record describes.
const ACTORS: [&str; 17] = [
    "advisor",
    "agent",
    "approver",
    "assignee",
    "creator",
    "csm",
    "executive",
    "manager",
    "owner",
    "referrer",
    "rep",
    "representative",
    "reviewer",
    "salesperson",
    "salesrep",
    "seller",
    "supervisor",
];
/// Other words that mark a reference, as in `created_by`.
const RELATIONS: [&str; 5] = ["assigned", "by", "contacts", "ownerid", "team"];
/// Words for the person whom a row describes, unlike `company` or `owner`.
pub(super) const PEOPLE: [&str; 9] =
    ["client", "contact", "customer", "employee", "guest", "member", "patient", "person", "user"];
/// Words for a name or an address.
const DETAILS: [&str; 14] = [
    "displayname",
    "email",
    "emailaddress",
    "firstname",
    "fullname",
    "lastname",
    "login",
    "mail",
    "mobile",
    "name",
    "phone",
    "surname",
    "telephone",
    "username",
];
/// Words that can accompany those, as in `first_name`.
const QUALIFIERS: [&str; 11] = [
    "address", "display", "e", "family", "first", "full", "given", "last", "number", "personal",
    "work",
];

/// Splits `ownerEmail`, `AWSOwner` and `owner_email` into words in lower case.
fn words(name: &str) -> Vec<String> {
    let mut all = Vec::new();
    for part in name.split(|c: char| !c.is_alphanumeric()) {
        let letters: Vec<char> = part.chars().collect();
        let mut word = String::new();
        for (at, letter) in letters.iter().enumerate() {
            let starts_word = at > 0
                && letter.is_uppercase()
                && (!letters[at - 1].is_uppercase()
                    || letters.get(at + 1).is_some_and(|next| next.is_lowercase()));
            if starts_word {
                all.push(std::mem::take(&mut word));
            }
            word.extend(letter.to_lowercase());
        }
        all.extend((!word.is_empty()).then_some(word));
    }
    all
}

/// A name such as `owner_first_name`.
pub(super) struct Name {
    /// The words that say whose value it is: `owner`.
    pub holder: Vec<String>,
    /// Whether the rest means a name or an address.
    pub is_detail: bool,
}

impl Name {
    pub(super) fn parse(name: &str) -> Self {
        let mut holder = words(name);
        let is_part = |word: &&String| {
            DETAILS.contains(&word.as_str()) || QUALIFIERS.contains(&word.as_str())
        };
        let start = holder.len() - holder.iter().rev().take_while(is_part).count();
        let is_detail = holder[start..].iter().any(|word| DETAILS.contains(&word.as_str()));
        if is_detail {
            holder.truncate(start);
        } else if holder.last().is_some_and(|word| word == "id") {
            holder.pop();
        }
        Self { holder, is_detail }
    }

    /// Returns whether it means the person whom a table describes, as `agent_email` does in `agents`.
    fn is_subject_of(&self, table: &str) -> bool {
        let Some(last) = self.holder.last() else { return self.is_detail };
        let table = words(table.strip_suffix('s').unwrap_or(table));
        (PEOPLE.contains(&last.as_str()) || ACTORS.contains(&last.as_str()))
            && table.ends_with(&self.holder)
    }
}

/// Returns whether any name on a path marks a reference.
pub(super) fn is_reference(path: &[&str]) -> bool {
    let mut all = path.iter().flat_map(|name| words(name));
    all.any(|word| ACTORS.contains(&word.as_str()) || RELATIONS.contains(&word.as_str()))
}

impl Role {
    /// Returns the role of a value at a path of a table's rows or records.
    pub(super) fn of(table: &str, path: &[&str]) -> Self {
        match path {
            [name] if Name::parse(name).is_subject_of(table) => Self::Own,
            _ if is_reference(path) => Self::Reference,
            _ => Self::Unknown,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::Role;

    #[test]
    fn a_name_gives_the_role_of_its_value() {
        for (table, path, role) in [
            ("deals", &["E-Mail Address"][..], Role::Own),
            ("customers", &["customer_email"], Role::Own),
            ("sales_reps", &["rep_email"], Role::Own),
            ("deals", &["rep_email"], Role::Reference),
            ("deals", &["aWSAccountOwnerEmail"], Role::Reference),
            ("deals", &["OpportunityTeam", "Email"], Role::Reference),
            ("deals", &["created_by"], Role::Reference),
            ("deals", &["customer_email"], Role::Unknown),
            ("deals", &["buyer", "email"], Role::Unknown),
            ("deals", &["report"], Role::Unknown),
        ] {
            assert_eq!(Role::of(table, path), role, "{table} {path:?}");
        }
    }
}
