"""Sets up the state that the argument names, reaches the point where it is copied, and uses the state."""

import ctypes
import fcntl
import os
import signal
import sys
import tempfile
import threading
import time

libc = ctypes.CDLL(None)


def share():
    os.path.exists(os.environ["HOLDFAST_DIR"] + "/data")


def timespecs(seconds):
    return (ctypes.c_long * 4)(0, 0, seconds, 0)


def inherited():
    began = time.monotonic()
    signal.signal(signal.SIGALRM, lambda *_: print("alarm", round(time.monotonic() - began)))
    signal.alarm(2)
    descriptor = libc.timerfd_create(time.CLOCK_MONOTONIC, 0)
    libc.timerfd_settime(descriptor, 0, timespecs(3), None)
    first, second, left = ctypes.c_void_p(), ctypes.c_void_p(), timespecs(0)
    libc.timer_create(time.CLOCK_MONOTONIC, None, ctypes.byref(first))
    libc.timer_settime(first, 0, timespecs(50), None)
    signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGUSR1])
    source = os.open(__file__, os.O_RDONLY)
    os.read(source, 3)
    os.chdir("/usr")
    print("begun", end=" ")
    share()
    libc.timer_create(time.CLOCK_MONOTONIC, None, ctypes.byref(second))
    libc.timer_gettime(second, left)
    print(left[2], libc.timer_delete(first), os.read(source, 4), os.getcwd(), signal.SIGUSR1 in signal.pthread_sigmask(signal.SIG_BLOCK, []))
    os.read(descriptor, 8)
    print("timerfd", round(time.monotonic() - began))


def alarm_after_thread():
    signal.signal(signal.SIGALRM, lambda *_: sys.exit("alarm"))
    signal.alarm(2)
    thread = threading.Thread(target=share)
    thread.start()
    thread.join()
    time.sleep(9)


def cpu_timer():
    signal.setitimer(signal.ITIMER_VIRTUAL, 1000)
    share()
    print(signal.getitimer(signal.ITIMER_VIRTUAL)[0] > 0)


def pending_signal():
    signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGUSR1])
    signal.raise_signal(signal.SIGUSR1)
    share()
    print(len(signal.sigpending()))


def temporary_file(create=tempfile.TemporaryFile):
    with create() as file:
        share()
        file.write(b"x")
        print(file.seek(0, os.SEEK_END))


def named_temporary_file():
    temporary_file(tempfile.NamedTemporaryFile)


def temporary_directory():
    with tempfile.TemporaryDirectory() as directory:
        share()
        print(os.path.isdir(directory))


def file_lock():
    with open(__file__) as file:
        fcntl.flock(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
        share()
        print("locked")


def duplicate():
    first = os.open(__file__, os.O_RDONLY)
    second = os.dup(first)
    share()
    print(os.read(first, 3), os.read(second, 4))


def long_crash_report():
    share()
    for i in range(2000):
        libc.dprintf(2, b"frame %d\n", i)
    signal.raise_signal(signal.SIGKILL)


globals()[sys.argv[1]]()
