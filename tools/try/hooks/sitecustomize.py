"""Preloaded into each Python process of a program, through PYTHONPATH.

Wraps redis-py, pytest and web frameworks when the program imports them, and the waits of a service. Then runs the `sitecustomize` that this file hides.
"""
import os, sys

def _install():
    import importlib.machinery, importlib.util, json
    here = os.path.dirname(os.path.abspath(__file__))

    def wrap_client(module):
        import raftkv_calls
        raftkv_calls.wrap(module)

    def wrap_runner(module):
        import raftkv_pytest
        raftkv_pytest.wrap(module)

    def wrap_unittest(module):
        import raftkv_calls
        raftkv_calls.note_test_library(module.TextTestRunner, 'run', 'unittest')

    def wrap_server(module):
        import raftkv_calls
        raftkv_calls.wrap_responses(module)

    wrappers = {'redis.client': wrap_client, 'redis.asyncio.client': wrap_client, '_pytest.config': wrap_runner, 'unittest.runner': wrap_unittest}
    for name in ('http.server', 'wsgiref.handlers', 'werkzeug.wrappers.response', 'django.core.handlers.base', 'starlette.responses', 'aiohttp.web_response'):
        wrappers[name] = wrap_server
    with open(os.path.join(here, 'plan.json')) as file:
        if json.load(file)['isService']:
            import raftkv_timers, threading
            raftkv_timers.wrap_threading(threading)
            wrappers['asyncio.base_events'] = raftkv_timers.wrap_event_loop

    class Finder:
        def find_spec(self, name, path, target=None):
            if name not in wrappers:
                return None
            spec = importlib.machinery.PathFinder.find_spec(name, path)
            if spec is None or not isinstance(spec.loader, importlib.machinery.SourceFileLoader):
                return None
            run = spec.loader.exec_module
            def exec_module(module):
                run(module)
                try:
                    wrappers[name](module)
                except Exception:
                    # The program runs without the hook then.
                    pass
            spec.loader.exec_module = exec_module
            return spec

    sys.meta_path.insert(0, Finder())
    hidden = importlib.machinery.PathFinder.find_spec('sitecustomize', [each for each in sys.path if each != here])
    if hidden is not None:
        module = sys.modules['sitecustomize'] = importlib.util.module_from_spec(hidden)
        hidden.loader.exec_module(module)

if sys.version_info >= (3, 7):
    _install()
