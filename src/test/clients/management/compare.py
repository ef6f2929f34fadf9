"""Compares two results of calls.py field by field, and prints each difference that is not accepted.

Usage: compare.py RABBITMQ_FILE AKKORD_FILE ACCEPTED_FILE
"""
import fnmatch
import json
import re
import sys

# These differ between any two brokers or runs, so only their types are compared.
VARYING = re.compile(r'''(.*[ .])?(reason|rate|node|leader|members|online|peer_port|ports?|time|connected_at|uptime|mem_used|mem_limit|disk_free|disk_free_limit
    |os_pid|fd_total|processors|run_queue|recv_oct|send_oct|cluster_name|(product|management|rabbit|rabbitmq)_version|(connection|channel)_details\.(connection_)?name)
    |(nodes|cluster-name|connections|channels)\ name''', re.X)
IDENTITY = ['vhost', 'name', 'user', 'source', 'destination', 'protocol']
differences = {}


def note(kind, subject, path, example):
    differences.setdefault((subject, '.'.join(path), kind), example)


def compare(subject, path, expected, actual, label):
    if expected == [] and isinstance(actual, dict):  # Erlang has one form for an empty list and an empty table.
        expected = {}
    if isinstance(expected, dict) and isinstance(actual, dict):
        for key in expected.keys() | actual.keys():
            if key in expected and key in actual:
                compare(subject, path + [key], expected[key], actual[key], label)
            elif expected.get(key) is not None or key in actual:
                note('missing' if key in expected else 'added', subject, path + [key], label)
    elif VARYING.fullmatch(f'{subject} {".".join(path)}') and (type(expected) is type(actual) or path == ['reason']):
        return
    elif isinstance(expected, list) and isinstance(actual, list) and len(expected) == len(actual):
        for one, other in zip(ordered(expected), ordered(actual)):
            compare(subject, path, one, other, label)
    elif expected != actual:
        note('differs', subject, path, f'{label}: {expected!r:.200} / {actual!r:.200}')


def ordered(rows):
    return sorted(rows, key=lambda row: [str(row.get(key)) for key in IDENTITY] if isinstance(row, dict) else [str(row)])


def subject_of(path):
    return ([word for word in path.split('/') if word in ('channels', 'connections', 'bindings', 'permissions', 'get')] or [path.split('/')[0]])[-1]


rabbitmq, akkord = (json.load(open(file)) for file in sys.argv[1:3])
assert rabbitmq.keys() == akkord.keys(), sorted(rabbitmq.keys() ^ akkord.keys())[:5]
for label, expected in rabbitmq.items():
    actual = akkord[label]
    request = ' '.join(label.split(' ')[1:4])
    if expected['status'] != actual['status']:
        note(f'{expected["status"]} is {actual["status"]}', request, ['status'], f'{label}: {expected.get("body")!r:.200} / {actual.get("body")!r:.200}')
        continue
    # Errors and selected columns are listed by request, so that an accepted difference hides no other.
    subject = request if expected['status'] >= 400 or '?' in request else subject_of(label.split(' ')[2])
    compare(subject, ['location'], expected.get('location'), actual.get('location'), label)
    compare(subject, [], expected.get('body'), actual.get('body'), label)
accepted = [line.strip().split(' | ') for line in open(sys.argv[3]) if ' | ' in line and not line.startswith('#')]
for (subject, path, kind), example in sorted(differences.items()):
    if not any(fnmatch.fnmatch(subject, row[0]) and kind in row[1].split(', ') and any(fnmatch.fnmatch(path or 'body', field) for field in row[2].split()) for row in accepted):
        print(f'{subject} | {kind} | {path or "body"} | {example}')
