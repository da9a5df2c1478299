"""Preloaded into each Python process of a program, through PYTHONPATH.

Wraps `execute_command` of redis-py when the program imports it, and appends the first words and the source line of each call to the
file `calls`, which ../source-lines.ts reads. Then runs the `sitecustomize` that this file hides.
"""
import os, sys

def _install():
    import importlib.machinery, importlib.util
    # `idOf` in ../source-lines.ts compares this many words, and this many bytes of each.
    max_words, word_bytes = 4, 80
    # Each process notes at most this many calls, because a walk through the stack takes time.
    max_calls = 20000
    here = os.path.dirname(os.path.abspath(__file__))
    skipped = (here, os.path.dirname(os.__file__), '<')
    loop = os.path.join('asyncio', 'events.py')
    left = [max_calls]

    def note(args):
        left[0] -= 1
        frame = sys._getframe() if left[0] >= 0 else None
        while frame and (frame.f_code.co_filename.startswith(skipped) or '-packages' + os.sep in frame.f_code.co_filename):
            # Below the event loop lies the line that started the loop, which did not make the call.
            frame = None if frame.f_code.co_filename.endswith(loop) else frame.f_back
        if frame:
            import json
            args = (*args[0].split(), *args[1:])
            words = [(w if isinstance(w, bytes) else str(w).encode())[:word_bytes].decode('latin1') for w in args[:max_words]]
            with open(os.path.join(here, 'calls'), 'a') as log:
                log.write(json.dumps([os.path.abspath(frame.f_code.co_filename), frame.f_lineno, words]) + '\n')

    def wrap(owner):
        import functools, inspect
        original = vars(owner)['execute_command']
        # A coroutine may run in another task, so the line is noted when the program creates it.
        @functools.wraps(original)
        def call(self, *args, **options):
            try:
                note(args)
            except Exception:
                pass
            return original(self, *args, **options)
        if inspect.iscoroutinefunction(original):
            import asyncio.coroutines
            call._is_coroutine = getattr(asyncio.coroutines, '_is_coroutine', None)
            call = getattr(inspect, 'markcoroutinefunction', lambda same: same)(call)
        owner.execute_command = call

    class Finder:
        def find_spec(self, name, path, target=None):
            if name not in ('redis.client', 'redis.asyncio.client'):
                return None
            spec = importlib.machinery.PathFinder.find_spec(name, path)
            if spec is None or not isinstance(spec.loader, importlib.machinery.SourceFileLoader):
                return None
            run = spec.loader.exec_module
            def exec_module(module):
                run(module)
                for owner in (getattr(module, each, None) for each in ('Redis', 'Pipeline', 'PubSub')):
                    if owner is not None and 'execute_command' in vars(owner):
                        wrap(owner)
            spec.loader.exec_module = exec_module
            return spec

    sys.meta_path.insert(0, Finder())
    hidden = importlib.machinery.PathFinder.find_spec('sitecustomize', [each for each in sys.path if each != here])
    if hidden is not None:
        module = sys.modules['sitecustomize'] = importlib.util.module_from_spec(hidden)
        hidden.loader.exec_module(module)

if sys.version_info >= (3, 6):
    _install()
