"""Types into `akkord sql` on a pseudo-terminal. The topic sales has the field price, with 10 as its largest value."""
import fcntl
import os
import pty
import re
import select
import signal
import struct
import sys
import termios

pid, terminal = pty.fork()
if pid == 0:
    # A background job of a shell starts with Ctrl-C ignored.
    signal.signal(signal.SIGINT, signal.SIG_DFL)
    os.execv(sys.argv[1], [sys.argv[1], "sql"])
signal.alarm(240)
fcntl.ioctl(terminal, termios.TIOCSWINSZ, struct.pack("HHHH", 40, 200, 0, 0))


def enter(keys, expected):
    os.write(terminal, keys.encode())
    shown = ""
    while not re.search(expected, shown, re.S):
        assert select.select([terminal], [], [], 120)[0], f"no {expected!r} after {keys!r} in {shown!r}"
        shown = shown[-10000:] + os.read(terminal, 4096).decode(errors="replace")


enter("", "akkord> ")
enter("SET lenient = on;\r", r"\n.*akkord> ")
enter("SELECT 1 FROM sal\t", "sales")
enter("\r", r"\.\.\.> ")
enter("HAVING 10 = max(pri\t", "price")
enter(");\r", r"\(1 row, .*akkord> ")
enter("\x1bOA\r", r"\(1 row, .*akkord> ")
enter("\\o csv\r", "csv.*akkord> ")
enter("\\d sales\r", "price,double precision.*akkord> ")
enter("SELECT n FROM generate_series(1, 1000000000000) n;\r", r"\n12345\r")
enter("\x03", "cancelled.*akkord> ")
os.write(terminal, b"\\q\r")
assert os.waitpid(pid, 0)[1] == 0
