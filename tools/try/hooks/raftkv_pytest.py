"""The adapter for pytest: tells `raftkv try` when each test begins and ends, and repeats or skips a test on request.

../suite/protocol.ts describes the messages, and test-link.cjs is the same for Node.js.
"""
import _socket, _thread, contextlib, functools, inspect, json, os, signal, sys, threading, time, traceback, types, unittest
from os import getpid, kill, readlink, symlink, unlink
import raftkv_calls as calls

# Set while a test runs, so that a runner which the test starts is not taken for a part of the suite.
INSIDE = 'RAFTKV_TRY_TEST'
TURN = os.path.join(calls.HERE, 'turn')
LOOK_EVERY_S = 0.02
MAX_ERROR_LENGTH = 4000
# After an error has ended one of its threads, a test that makes no call for this time is taken to wait for that thread.
SILENCE_S = 1
# The clean-up of a test waits at most this long for its second request.
SECOND_REQUEST_S = 2
NEWEST_PYTEST = 9
RESUMABLE = inspect.CO_GENERATOR | inspect.CO_COROUTINE | inspect.CO_ASYNC_GENERATOR
# Plug-ins that take part in running a test, and whose timers and counters begin anew with each repeat. With any other, each repeat gets a new process.
KNOWN_PLUGINS = {'_pytest', 'flaky', 'pytest_asyncio', 'pytest_cov', 'pytest_django', 'pytest_rerunfailures', 'pytest_timeout', 'xdist'}
# The hooks through which a test reports. An extra run reports to nobody.
REPORTS = {'pytest_runtest_logstart', 'pytest_runtest_logreport', 'pytest_runtest_logfinish', 'pytest_exception_interact'}
decode, Socket = json.JSONDecoder().decode, _socket.socket


class OwnThreads:
    """Fails a test that waits for one of its own threads after an error of redis-py has ended that thread.

    The program has passed the error on to the test, so it does not hang. A thread that runs no code of the test's file is the program's.
    """

    def __init__(self, file):
        self.file, self.error, self.is_over = file, None, False

    def __enter__(self):
        # Only the main thread can be interrupted. SIGURG is ignored by default, so a late one does no harm.
        self.is_on = threading.current_thread() is threading.main_thread() and signal.getsignal(signal.SIGURG) == signal.SIG_DFL
        if not self.is_on:
            return
        self.start = start = threading.Thread.start

        def start_watched(thread):
            thread.run = self.watched(thread.run)
            return start(thread)

        threading.Thread.start = start_watched
        signal.signal(signal.SIGURG, self.fail)

    def __exit__(self, *_):
        self.is_over = True
        if self.is_on:
            threading.Thread.start = self.start
            signal.signal(signal.SIGURG, signal.SIG_DFL)

    def watched(self, run):
        def run_watched():
            try:
                run()
            except Exception as error:
                is_own = self.has_test_code(traceback.walk_tb(error.__traceback__))
                if is_own and self.error is None and type(error).__module__ == 'redis.exceptions':
                    self.error = error
                    _thread.start_new_thread(self.interrupt, ())
                raise
        return run_watched

    def interrupt(self):
        last = None
        while not self.is_over and last != calls.state.sent:
            last = calls.state.sent
            calls.real.sleep(SILENCE_S)
        if not self.is_over:
            signal.pthread_kill(threading.main_thread().ident, signal.SIGURG)

    def has_test_code(self, stack):
        return any(frame.f_code.co_filename == self.file for frame, _ in stack)

    def fail(self, _signal, frame):
        if self.error is not None and self.has_test_code(traceback.walk_stack(frame)):
            raise self.error


class Pauses:
    """Replaces `time.sleep`, to measure or skip the pauses of a test's own code in which no other thread can work.

    Only pauses before the first call of the program count, because a later one may give the program time to recover from its fault.
    """

    def __init__(self, sleep):
        functools.update_wrapper(self, sleep)
        self.sleep = sleep
        self.begin(None, False)

    def __reduce__(self):
        """A job queue or a process pool pickles `time.sleep` by its name."""
        return 'sleep'

    def begin(self, file, skips):
        self.file, self.skips, self.seconds = file, skips, 0

    def __call__(self, seconds):
        is_own = sys._getframe(1).f_code.co_filename == self.file and threading.active_count() == 1
        if is_own and not calls.state.is_fixture and calls.state.files <= {self.file} and isinstance(seconds, (int, float)) and seconds > 0:
            self.seconds += seconds
            if self.skips:
                return
        self.sleep(seconds)


def call_from(file):
    """Returns a copy of the call that the code in this file is making now. It uses the same objects, and so the same random keys."""
    callee = sys._getframe()
    while callee.f_back is not None and callee.f_back.f_code.co_filename != file:
        callee = callee.f_back
    code = callee.f_code
    if callee.f_back is None or code.co_flags & RESUMABLE or code.co_filename.startswith(calls.HERE):
        return None
    with contextlib.suppress(KeyError, AttributeError, TypeError):
        names, rest, options, values = inspect.getargvalues(callee)
        args = [values[name] for name in names[:code.co_argcount]] + list(values[rest] if rest else [])
        named = dict({name: values[name] for name in names[code.co_argcount:]}, **(values[options] if options else {}))
        cells = tuple(types.CellType(values[name]) for name in code.co_freevars)
        return functools.partial(types.FunctionType(code, callee.f_globals, closure=cells), *args, **named)


def start_request(request):
    """Returns its thread. Its result does not count."""
    def run():
        with contextlib.suppress(BaseException):
            request()

    thread = threading.Thread(target=run, daemon=True)
    thread.start()
    return thread


class Link:
    def __init__(self):
        self.socket, self.is_in_body, self.second_request, self.file = None, False, None, None
        # Only during an extra run: its `OwnThreads`.
        self.threads = contextlib.nullcontext()

    def ask(self, **message):
        """Returns None if `try` cannot be reached."""
        try:
            if self.socket is None:
                self.socket = Socket(_socket.AF_UNIX)
                self.socket.settimeout(None)
                self.socket.connect(os.path.join(calls.HERE, 'socket'))
            self.socket.sendall((calls.real.encode(message) + '\n').encode())
            reply = b''
            while not reply.endswith(b'\n'):
                reply += self.socket.recv(65536) or b'null\n'
            return decode(reply.decode())
        except OSError:
            return None

    def start_again(self, item):
        """Starts a second request. Returns a function that runs a third alone, which shows what the second would have written after the first."""
        if inspect.iscoroutinefunction(getattr(item, 'obj', None)):
            return None
        request = call_from(file_of(item)) or (lambda: item.obj(**{name: item.funcargs[name] for name in item._fixtureinfo.argnames}))
        self.second_request = second = start_request(request)
        # A second request that is not over waits for a mutex of the first.
        return lambda: second.is_alive() or start_request(request).join(SECOND_REQUEST_S)

    @contextlib.contextmanager
    def body(self):
        calls.state.is_fixture, self.is_in_body = False, True
        try:
            with self.threads:
                yield
        finally:
            if self.second_request is not None:
                self.second_request.join(SECOND_REQUEST_S)
                self.second_request = None
                calls.finish_failed_holds()
            calls.note_receivers(self.file)
            calls.arm([])
            calls.state.is_fixture, self.is_in_body = True, False
            self.ask(kind='body-end')


@contextlib.contextmanager
def turn():
    """The workers of pytest-xdist share the store, so only the one that has the turn runs a test."""
    while True:
        try:
            symlink(str(getpid()), TURN)
            break
        except FileExistsError:
            try:
                kill(int(readlink(TURN)), 0)
            except ProcessLookupError:
                with contextlib.suppress(OSError):
                    unlink(TURN)
            except OSError:
                pass
            calls.real.sleep(LOOK_EVERY_S)
    os.environ[INSIDE] = '1'
    try:
        yield
    finally:
        os.environ.pop(INSIDE, None)
        with contextlib.suppress(OSError):
            unlink(TURN)


def file_of(item):
    return str(getattr(item, 'path', None) or item.fspath)


def error_of(report):
    crash = getattr(report.longrepr, 'reprcrash', None)
    return str(getattr(crash, 'message', report.longrepr))[:MAX_ERROR_LENGTH]


def is_known(methods):
    """Whether pytest, and each plug-in that replaces or surrounds the run of a test, is known."""
    modules = {(getattr(method.function, '__module__', None) or '').split('.')[0] for method in methods}
    return int(sys.modules['pytest'].__version__.split('.')[0]) <= NEWEST_PYTEST and modules <= KNOWN_PLUGINS


def has_timeout(item):
    options = item.config.option
    return hasattr(options, 'timeout') and bool(options.timeout or item.config.getini('timeout') or os.environ.get('PYTEST_TIMEOUT') or item.get_closest_marker('timeout'))


def watch_failures(config):
    """In a run of the whole command, notes the first failed call if each failed test has ended with the error of a call."""
    execute, failures = config.PytestPluginManager._hookexec, []

    def execute_hook(manager, hook, methods, arguments, *rest):
        __tracebackhide__ = True
        name, result = getattr(hook, 'name', hook), execute(manager, hook, methods, arguments, *rest)
        if name == 'pytest_runtest_makereport' and result is not None and result.failed:
            failures.append(calls.call_behind(getattr(arguments['call'].excinfo, 'value', None)))
        if name == 'pytest_sessionfinish' and failures and all(failures):
            calls.write_note({'failedWith': failures[0]})
        return result

    config.PytestPluginManager._hookexec = execute_hook


def wrap(config):
    """Repeats the outermost hook of a test, so that each repeat has its own timers, and no plug-in can replace the adapter."""
    if INSIDE in os.environ:
        return
    calls.write_note({'testLibrary': 'pytest'})
    if calls.PLAN['suite'] is None or not os.access(calls.HERE, os.W_OK):
        return watch_failures(config)
    link, execute = Link(), config.PytestPluginManager._hookexec
    time.sleep = pauses = Pauses(time.sleep)
    call_method = getattr(unittest.TestCase, '_callTestMethod', None)
    # `kind` is None between two runs. `failures` has the text of each, and what else `try` learns about it.
    run = types.SimpleNamespace(kind=None, manager=None, failures=[])

    def is_unittest(item):
        owner = getattr(item, 'cls', None)
        return call_method is not None and owner is not None and getattr(owner, '_callTestMethod', None) is call_test_method

    # pytest runs `setUp` and `tearDown` of a TestCase as a part of the test.
    def call_test_method(self, method):
        __tracebackhide__ = True
        with contextlib.nullcontext() if link.is_in_body else link.body():
            return call_method(self, method)

    def run_once(item, order, run_protocol):
        calls.arm(order['holds'])
        pauses.begin(file_of(item), order.get('skipsPauses', False))
        calls.state.is_fixture, calls.state.rejected = True, []
        calls.state.start_test = lambda: link.start_again(item)
        run.kind, run.failures, link.file = order['kind'], [], file_of(item)
        style = item.config.option.tbstyle
        if order['kind'] == 'extra':
            # The long form of a traceback takes much longer than most tests.
            item.config.option.tbstyle = 'native'
        link.threads = OwnThreads(file_of(item)) if order['kind'] == 'extra' else contextlib.nullcontext()
        try:
            result = run_protocol()
        finally:
            item.config.option.tbstyle, calls.state.is_fixture, run.kind = style, False, None
        error, about = (run.failures + [(None, {})])[0]
        # The message of pytest-timeout.
        link.ask(kind='end', error=error, hasTimedOut=(error or '').startswith('Failed: Timeout'), pausedMs=1000 * pauses.seconds, **about)
        pauses.begin(None, False)
        return result

    def repeat(item, nextitem, methods, run_protocol):
        file, name = file_of(item), item.nodeid.partition('::')[2].replace('::', ' > ')
        about = dict(file=file, name=name, timeoutMs=0, language='python', isRepeatable=is_known(methods), hasFixedTimeout=has_timeout(item))
        calls.write_note({'testFile': file})
        with turn():
            while True:
                order = link.ask(kind='begin', **about) or {'kind': 'own', 'holds': []}
                if order['kind'] == 'own':
                    return run_once(item, order, lambda: run_protocol(nextitem))
                if order['kind'] == 'skip':
                    with contextlib.suppress(Exception):
                        item.session._setupstate.teardown_exact(nextitem)
                    return True
                # With its parent as the next item, the fixtures of the class and the module stay.
                run_once(item, order, lambda: run_protocol(item.parent))
                forget_failed_fixtures(item)

    def execute_hook(manager, hook, methods, arguments, *rest):
        __tracebackhide__ = True
        name = getattr(hook, 'name', hook)
        if name == 'pytest_runtest_protocol' and run.kind is None:
            run.manager = manager
            return repeat(arguments['item'], arguments['nextitem'], methods, lambda nextitem: execute(manager, hook, methods, dict(arguments, nextitem=nextitem), *rest))
        # A test may run pytest itself.
        if run.kind is None or manager is not run.manager:
            return execute(manager, hook, methods, arguments, *rest)
        if name in REPORTS and run.kind == 'extra':
            return []
        is_body = name == 'pytest_runtest_call' and not is_unittest(arguments['item'])
        with link.body() if is_body else contextlib.nullcontext():
            result = execute(manager, hook, methods, arguments, *rest)
        if name == 'pytest_runtest_makereport' and result is not None and result.failed:
            error = getattr(arguments['call'].excinfo, 'value', None)
            about = {'failedWith': calls.call_behind(error), 'hasSocketError': calls.is_socket_error(error)}
            run.failures.append((error_of(result), about))
        return result

    if call_method is not None:
        unittest.TestCase._callTestMethod = call_test_method
    config.PytestPluginManager._hookexec = execute_hook


def forget_failed_fixtures(item):
    """pytest keeps the error of a fixture, and would raise it again."""
    for definitions in getattr(getattr(item, '_fixtureinfo', None), 'name2fixturedefs', {}).values():
        for definition in definitions:
            if (getattr(definition, 'cached_result', None) or [None] * 3)[2] is not None:
                definition.cached_result = None
