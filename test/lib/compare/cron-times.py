"""Reads cron cases as JSON, and prints their times in Unix seconds according to croniter and to a model of cron."""
import json
import sys
from collections import defaultdict
from datetime import datetime, timedelta
from functools import lru_cache
from zoneinfo import ZoneInfo

from croniter import CroniterBadDateError, croniter

MINUTE = timedelta(minutes=1)


def ask_croniter(expression, zone, start, end):
    times = croniter(expression, datetime.fromtimestamp(start, ZoneInfo(zone)))
    found = []
    try:
        # croniter can go back in time, and loop, when the clocks change.
        while (time := int(times.get_next(float))) <= end and time > (found or [start])[-1]:
            found.append(time)
    except CroniterBadDateError:
        pass
    return found


@lru_cache
def read_clock(zone, start, end, is_wild):
    """Wakes up every minute, as cron does. Returns when each local minute is handled, by local hour and minute."""
    handled = defaultdict(list)
    latest = datetime.fromtimestamp(start, ZoneInfo(zone)).replace(tzinfo=None)
    for time in range(start + 60, end + 1, 60):
        local = datetime.fromtimestamp(time, ZoneInfo(zone)).replace(tzinfo=None)
        if is_wild:
            handled[local.hour, local.minute].append((time, local))
        while not is_wild and latest < local:
            latest += MINUTE
            handled[latest.hour, latest.minute].append((time, latest))
    return handled


def ask_model(expression, zone, start, end):
    """Follows crontab(5) and cron(8). Only the values of the fields come from croniter."""
    fields = expression.split()
    minutes, hours, days, months, weekdays = (
        range(60) if "*" in values else values for values in croniter.expand(expression)[0]
    )
    combine = all if "*" in (fields[2][0], fields[4][0]) else any
    # The one deliberate difference from cron: a wildcard within a fixed hour is caught up like a fixed time.
    kinds = {fields[1][0] == "*", "*" in (fields[0][0], fields[1][0])}

    found = {
        time
        for is_wild in kinds
        for (hour, minute), moments in read_clock(zone, start, end, is_wild).items()
        if hour in hours and minute in minutes
        for time, local in moments
        if local.month in months and combine((local.day in days, local.isoweekday() % 7 in weekdays))
    }
    return sorted(found)


cases = json.load(sys.stdin)
json.dump([{"croniter": ask_croniter(*case), "model": ask_model(*case)} for case in cases], sys.stdout)
