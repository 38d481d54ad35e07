-- Each line is a select list over at (timestamptz), wall (timestamp), day, written (text) and id.
to_timestamp(id), to_timestamp(id * 1.5), to_timestamp(2), to_timestamp(extract(epoch FROM at)), to_timestamp(written, 'YYYY-MM-DD HH24:MI:SS'), to_date(written, 'YYYY-MM-DD')
written::timestamptz, wall::timestamptz, day::timestamptz, at::date, at::time, at::timestamp, at::text, at::timestamptz(0), at::timestamp(2), (written || '-08')::timestamp
at + interval '1 day', at - interval '1 day', at + interval '24 hours', at + interval '1 month -30 days 1 hour', at - day, at - wall, at + (at - day)
at > day, at > wall, at > '2026-03-29 02:30', at BETWEEN '2026-10-25' AND '2026-10-25 02:30', greatest(at, wall), at::date = day, extract(year FROM at) = 2026
date_trunc('hour', at), date_trunc('day', at), date_trunc('week', at), date_trunc('month', at), date_trunc('quarter', at), date_trunc('decade', at), date_trunc('day', at, 'Asia/Tokyo'), date_trunc('day', day)::text, date_bin('2 hours', at, '2020-01-01')
extract(hour FROM at), extract(minute FROM at), extract(day FROM at), extract(isodow FROM at), extract(doy FROM at), extract(week FROM at), extract(julian FROM at), extract(timezone FROM at), extract(timezone_minute FROM at), extract(epoch FROM wall), extract(epoch FROM date_trunc('month', day))
age(at, '2020-01-31'), age(at, date '2020-01-01'), justify_interval(at - '2020-01-01'), to_char(at, 'DD HH24:MI TZ OF TZH:TZM'), to_char(day, 'HH24 OF'), to_json(at), concat(at), isfinite(at), (at, interval '1 day') OVERLAPS (wall, wall + interval '2 hours')
at AT TIME ZONE 'America/New_York', wall AT TIME ZONE 'Europe/Berlin', day AT TIME ZONE 'Asia/Tokyo', '2026-01-01 10:00' AT TIME ZONE 'Asia/Tokyo', date_trunc('month', day) AT TIME ZONE 'Asia/Tokyo'
make_timestamptz(2026, 3, 29, 2, abs(id), 0), make_timestamptz(2026, 10, 25, 2, abs(id), 0, 'Europe/Berlin'), make_timestamp(2026, 3, 29, 2, abs(id), 0), make_date(2026, 1, 1) + id, current_date = now()::date, localtimestamp = now()::timestamp, localtime = now()::time
count(*) OVER (ORDER BY at RANGE '1 day' PRECEDING), sum(id) OVER (ORDER BY at DESC RANGE BETWEEN '1 day' PRECEDING AND '2 hours' FOLLOWING), first_value(id) OVER (ORDER BY at RANGE BETWEEN '1 day' FOLLOWING AND '2 days' FOLLOWING)
generate_series(at, at + interval '2 hours', '1 hour'), generate_series(at, at + interval '50 hours', '1 day')
coalesce(at, day)::text, extract(epoch FROM greatest(at, day)), CASE WHEN id > 0 THEN at ELSE day END - at, (least(at, day) AT TIME ZONE 'Asia/Tokyo')::text
