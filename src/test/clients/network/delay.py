"""Long cables for kernels without netem: delay.py MILLIS A B [A B ...] creates the TAP devices A and B of each pair, and passes every
frame from one to the other after MILLIS. It prints a line when they exist, and ends with its standard input."""
import collections
import fcntl
import os
import select
import struct
import sys
import time

TUNSETIFF = 0x400454CA
TAP_WITHOUT_HEADER = 0x1002
FRAME_BYTES_MAX = 65536


def tap(name):
    device = os.open("/dev/net/tun", os.O_RDWR)
    fcntl.ioctl(device, TUNSETIFF, struct.pack("16sH22x", name.encode(), TAP_WITHOUT_HEADER))
    return device


delay = float(sys.argv[1]) / 1000
devices = [tap(name) for name in sys.argv[2:]]
other_end = {device: devices[index ^ 1] for index, device in enumerate(devices)}
under_way = collections.deque()
print("ready", flush=True)
while True:
    wait = max(0, under_way[0][0] - time.monotonic()) if under_way else None
    for device in select.select(devices + [0], [], [], wait)[0]:
        if device == 0:
            sys.exit()
        under_way.append((time.monotonic() + delay, other_end[device], os.read(device, FRAME_BYTES_MAX)))
    while under_way and under_way[0][0] <= time.monotonic():
        _, device, frame = under_way.popleft()
        try:
            os.write(device, frame)
        except OSError:
            pass  # the device is down, and the frame is lost
