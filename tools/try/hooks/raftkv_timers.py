"""Notes the long waits of a service, which tell one that backs off from a dead one. stuck-calls.cjs does the same for Node.js."""
import functools, json, os, time, types

MIN_WAIT_S, MAX_WAIT_S, MAX_TIMERS = 1, 10 ** 9, 100

# A test may patch these functions. raftkv_calls.py has the reason for the object.
real = types.SimpleNamespace(now=time.time, pid=os.getpid, write=os.write, encode=json.JSONEncoder().encode)
log = os.open(os.path.join(os.path.dirname(os.path.abspath(__file__)), 'calls'), os.O_WRONLY | os.O_APPEND)
# The latest end of a wait of each duration, in whole seconds.
ends = {}


def write_note():
    timers = [{'ms': 1000 * seconds, 'dueAtMs': 1000 * end, 'isOwn': False} for seconds, end in ends.copy().items()]
    note = {'process': str(real.pid()), 'atMs': 1000 * real.now(), 'timers': timers, 'isPartial': True}
    try:
        real.write(log, (real.encode(note) + '\n').encode())
    except OSError:
        pass


def note_wait(seconds):
    if not isinstance(seconds, (int, float)) or not MIN_WAIT_S <= seconds <= MAX_WAIT_S:
        return
    end = round(real.now() + seconds)
    if ends.get(round(seconds)) == end:
        return
    if len(ends) >= MAX_TIMERS:
        ends.pop(min(ends.copy()), None)
    ends[round(seconds)] = end
    write_note()


class Sleep:
    """Unlike a function, and like the original, this does not become a method if a class stores it."""

    def __init__(self, original):
        functools.update_wrapper(self, original)

    def __call__(self, seconds):
        note_wait(seconds)
        return self.__wrapped__(seconds)


def wrap_threading(module):
    """Events, timers, queues and futures all wait for a condition."""
    original = module.Condition.wait

    @functools.wraps(original)
    def wait(self, timeout=None):
        note_wait(timeout)
        return original(self, timeout)

    module.Condition.wait = wait


def wrap_event_loop(module):
    original = module.BaseEventLoop.call_at

    @functools.wraps(original)
    def call_at(self, when, *args, **options):
        handle = original(self, when, *args, **options)
        note_wait(when - self.time())
        return handle

    module.BaseEventLoop.call_at = call_at


time.sleep = Sleep(time.sleep)
os.register_at_fork(after_in_child=write_note)
write_note()
