//! The values that a pack marks as PII, and the marks that another version of it lacks.

use super::{Entity, FieldDef, FieldSource, Pack, Path, Segment};

/// Returns whether one path can select the value of another, or a part of it.
pub fn overlap(a: &Path, b: &Path) -> bool {
    // The columns of a file match in any letter case.
    let folded = |name: &str| String::from_iter(name.split_whitespace()).to_lowercase();
    let may_match = |(a, b): (&Segment, &Segment)| match (a, b) {
        (Segment::Field(x), Segment::Field(y)) => folded(x) == folded(y),
        (Segment::Field(_), _)
        | (_, Segment::Field(_))
        | (Segment::Index(_), Segment::Index(_)) => a == b,
        (Segment::Where(x, _), Segment::Where(y, _)) => x != y || a == b,
        _ => true,
    };
    a.alternatives().any(|a| b.alternatives().any(|b| a.0.iter().zip(&b.0).all(may_match)))
}

/// Returns the path from which a column is read, unless it is computed.
pub fn source_path(field: &FieldDef) -> Option<&Path> {
    let FieldSource::Path(path, _) = &field.source else { return None };
    Some(path)
}

/// Returns the paths that an entity, or another of the same stream, marks.
pub fn marked_paths<'a>(pack: &'a Pack, target: &Entity) -> Vec<&'a Path> {
    let siblings = pack.entities().iter().filter(|other| {
        other.table() == target.table()
            || other.streams().iter().any(|s| target.streams().contains(s))
    });
    siblings.flat_map(Entity::fields).filter(|field| field.pii).filter_map(source_path).collect()
}

/// Returns the table and name of each column from which one is computed.
pub fn inputs<'a>(entity: &'a Entity, field: &'a FieldDef) -> Vec<(&'a str, &'a str)> {
    let qualified = |field: &'a FieldDef| (entity.table(), field.name.as_str());
    match &field.source {
        FieldSource::FirstOf(first) => {
            let choices = first.choices.iter();
            let used = choices.flat_map(|c| [Some(c.field), c.times.as_ref().map(|t| t.field)]);
            used.filter_map(|at| entity.fields().get(at?)).map(qualified).collect()
        }
        FieldSource::Lookup(name, taken) => {
            let lookup = entity.lookups().iter().find(|lookup| lookup.name == *name);
            let last = lookup.and_then(|lookup| lookup.steps.last());
            let looked_up = last.map(|step| (step.table.as_str(), taken.as_str()));
            looked_up.into_iter().chain(entity.of_record(&field.name).map(qualified)).collect()
        }
        _ => Vec::new(),
    }
}

/// Returns whether a column holds raw data.
pub fn is_raw(field: &FieldDef) -> bool {
    field.payload || matches!(field.source, FieldSource::Payload)
}

/// Returns whether a column is marked, or copies a marked value.
fn holds_pii<'a>(pack: &'a Pack, table: &'a str, column: &'a str) -> bool {
    let mut open = vec![(table, column)];
    let mut seen = Vec::new();
    while let Some((table, column)) = open.pop() {
        let Some(entity) = pack.entities().iter().find(|e| e.table() == table) else { continue };
        let Some(field) = entity.fields().iter().find(|f| f.name == column) else { continue };
        let is_marked = |path: &Path| marked_paths(pack, entity).iter().any(|p| overlap(p, path));
        if field.pii || source_path(field).is_some_and(is_marked) {
            return true;
        }
        seen.push((table, column));
        open.extend(inputs(entity, field).into_iter().filter(|input| !seen.contains(input)));
    }
    false
}

/// Returns the columns of `was`, an entity of `old`, whose values `new` would not mask. `table` is
/// the name of its table in `new`.
pub fn lost<'a>(old: &Pack, was: &'a Entity, new: &Pack, table: &str) -> Vec<&'a FieldDef> {
    let Some(now) = new.entities().iter().find(|entity| entity.table() == table) else {
        return was.fields().iter().filter(|field| field.pii).collect();
    };
    let marked = marked_paths(new, now);
    let is_kept = |path: &Path| {
        path.alternatives().all(|way| marked.iter().any(|p| p.has_alternative(&way.primary_text())))
    };
    let is_lost = |field: &&FieldDef| {
        let Some(next) = now.fields().iter().find(|next| next.name == field.name) else {
            // A renamed column still reads its path.
            return field.pii && !source_path(field).is_some_and(is_kept);
        };
        // The history of a column keeps the values of its earlier source.
        let is_remapped =
            source_path(field) != source_path(next) || inputs(was, field) != inputs(now, next);
        field.pii && !(next.pii && source_path(field).is_none_or(is_kept))
            || is_raw(field) && !is_raw(next)
            || is_remapped
                && holds_pii(old, was.table(), &field.name)
                && !holds_pii(new, table, &next.name)
    };
    was.fields().iter().filter(is_lost).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    const PEOPLE: &str = "pack: people
entities:
  - name: Member
    table: member
    streams: [member]
    key: {path: $.id}
    fields:
      - {name: id, type: int64, from: $.id}
      - {name: mail, type: string, from: $.card.mail, pii: true}
      - {name: card, type: jsonb, from: $.card}
";

    #[test]
    fn paths_overlap_if_they_can_share_a_value() -> Result<(), String> {
        for (a, b, expected) in [
            ("$.a", "$.a.b", true),
            ("$.mail", "$.Mail", true),
            ("$.a.b", "$.a.c", false),
            ("$.a[0].b", "$.a[*].b", true),
            ("$.a[k=1].b", "$.a[k=2].b", false),
            ("$.x | $.a", "$.a", true),
        ] {
            assert_eq!(overlap(&Path::parse(a)?, &Path::parse(b)?), expected, "{a} and {b}");
        }
        Ok(())
    }

    #[test]
    fn a_mark_is_lost_when_a_value_would_show() -> Result<(), String> {
        let parse = |text: &str| {
            Pack::parse(&[("entities.yaml".to_owned(), text.into())]).map_err(|e| e.to_string())
        };
        let old = parse(PEOPLE)?;
        for (from, to, expected) in [
            ("name: mail", "name: address", ""),
            ("$.card.mail", "$.card.mail | $.mail", ""),
            (", pii: true", "", "mail"),
            ("- {name: mail", "# {name: mail", "mail"),
            ("$.card.mail", "$.mail", "mail"),
            ("$.card}", "$.badge}", "card"),
        ] {
            let lost_fields =
                lost(&old, &old.entities()[0], &parse(&PEOPLE.replace(from, to))?, "member");
            assert_eq!(
                String::from_iter(lost_fields.iter().map(|f| f.name.as_str())),
                expected,
                "{to}"
            );
        }
        Ok(())
    }
}
