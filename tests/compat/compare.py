"""What a record of a release holds and a later build no longer has. Whatever is new is welcome."""


def gone(before, now, at=""):
    """Sentences, each of which names one thing. Under `needs` stands what a caller must give: there more is worse, not less."""
    place = f"{at}: " if at else ""
    if isinstance(before, dict) and isinstance(now, dict):
        missing = [f"{place}{name} is gone" for name in before if name not in now]
        within = [(name, f"{place}{name}") for name in before if name in now]
        further = [s for name, path in within if name != "needs" for s in gone(before[name], now[name], path)]
        asked = [f"{place}{x} has to be given now" for x in now.get("needs", ()) if x not in before.get("needs", ())]
        return missing + further + asked
    if isinstance(before, list) and isinstance(now, list):
        return [f"{place}{x} is gone" for x in before if x not in now]
    # An option that accepts any value still accepts its former choices.
    if isinstance(before, list) and now == "value" and ": takes: " in at:
        return []
    return [] if before == now else [f"{at} was {told(before)} and is {told(now)}"]


def told(value):
    """Short enough for a sentence."""
    text = str(value)
    return text if len(text) < 200 else text[:200] + "..."
