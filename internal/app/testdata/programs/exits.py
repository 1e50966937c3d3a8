"""Leaves the work that the argument names for the interpreter's exit. Copies begin at share()."""

import atexit
import gc
import os
import sys
import threading
import time
import weakref

PATH = os.environ["HOLDFAST_DIR"] + "/file"


def share():
    open(PATH, "w").close()


class Holder:
    pass


class Cycle:
    def __init__(self):
        self.itself = self

    def __del__(self, write=os.write):
        write(1, b"finalized\n")


def class_attribute():
    Holder.file = open(PATH, "w")
    Holder.file.write("kept")


def library_attribute():
    threading.Thread.file = open(PATH, "w")
    threading.Thread.file.write("kept")


def compressed():
    import bz2

    Holder.file = bz2.BZ2File(PATH, "w")
    Holder.file.write(b"kept")


def stdio():
    import ctypes

    libc = ctypes.CDLL(None)
    libc.fopen.restype = ctypes.c_void_p
    libc.fputs(b"kept", ctypes.c_void_p(libc.fopen(PATH.encode(), b"w")))


def log_handler():
    import logging.handlers

    logging.root.addHandler(logging.handlers.MemoryHandler(9, target=logging.FileHandler(PATH)))
    logging.warning("kept")


def cycles():
    Holder.kept, dropped = Cycle(), Cycle()
    share()
    del dropped
    gc.collect()
    print("collected")


def frozen():
    sys.file = open(PATH, "w")
    sys.file.write("kept")
    gc.freeze()


def generator():
    def suspended(write=os.write):
        try:
            yield
        finally:
            write(1, b"closed\n")

    Holder.generator = suspended()
    next(Holder.generator)


def weak_callback():
    sys.target = Holder()
    sys.reference = weakref.ref(sys.target, lambda _, write=os.write: write(1, b"called back\n"))


def handlers_and_threads():
    atexit.register(print, "registered early")
    weakref.finalize(Holder, print, "finalize")
    share()
    atexit.register(print, "registered late")
    threading.Thread(target=lambda: (time.sleep(0.05), print("thread"))).start()


def replaced_stderr():
    sys.stderr = open(2, "w", closefd=False)
    sys.stderr.write("unfinished line")


def status():
    share()
    sys.exit(3)


def error():
    share()
    sys.tracebacklimit = 0
    raise ValueError("failed")


def status_from_hook():
    sys.excepthook = lambda *_: sys.exit(4)
    error()


globals()[sys.argv[1]]()
os.path.exists(PATH)
