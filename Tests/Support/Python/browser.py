"""A headless Chromium with real key presses, driven through the DevTools protocol on a pipe."""

import base64
import json
import os
import select
import signal
import subprocess
from pathlib import Path

from abilities import BROWSER, need_browser
from programs import eventually

KEYS = {"Tab": 9, "Enter": 13, "End": 35, "Home": 36, "ArrowLeft": 37, "ArrowUp": 38, "ArrowRight": 39, "ArrowDown": 40}
PHONE, LAPTOP = (375, 667), (1100, 800)


class Browser:
    """`errors` collects uncaught exceptions and violations of the security policy."""

    def __init__(self, stack, directory):
        need_browser()
        # Chromium has no sandbox as root. It resolves no name, so it reaches only loopback.
        flags = ["--headless=new", "--no-sandbox", "--disable-gpu", "--disable-dev-shm-usage", "--no-proxy-server", "--hide-scrollbars",
                 "--disable-background-networking", "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.*", "--remote-debugging-pipe",
                 f"--user-data-dir={directory}/browser", "about:blank"]
        self.process = stack.enter_context(subprocess.Popen(
            ["sh", "-c", 'exec "$0" "$@" 3<&0 4>&1 </dev/null >browser.log 2>&1', BROWSER, *flags], cwd=directory, bufsize=0,
            stdin=subprocess.PIPE, stdout=subprocess.PIPE, env=os.environ | {"TZ": "UTC"}, process_group=0))
        stack.callback(os.killpg, self.process.pid, signal.SIGKILL)
        self.errors, self._input, self._number, self._session = [], b"", 0, {}
        self._session = self.call("Target.attachToTarget", flatten=True, **self.call("Target.createTarget", url="about:blank"))
        self.call("Runtime.enable")
        self.call("Log.enable")
        self.call("Emulation.setFocusEmulationEnabled", enabled=True)

    def call(self, method, **parameters):
        self._number += 1
        self.process.stdin.write(json.dumps({"id": self._number, "method": method, "params": parameters, **self._session}).encode() + b"\0")
        while (message := self._receive()).get("id") != self._number:
            event = message.get("params", {})
            if "exceptionDetails" in event or event.get("entry", {}).get("source") == "security":
                self.errors.append(event)
        assert "error" not in message, message
        return message["result"]

    def open(self, url, size=LAPTOP, theme="light"):
        self.call("Emulation.setDeviceMetricsOverride", width=size[0], height=size[1], deviceScaleFactor=1, mobile=size == PHONE)
        self.call("Emulation.setTouchEmulationEnabled", enabled=size == PHONE)
        self.call("Emulation.setEmulatedMedia", features=[{"name": "prefers-color-scheme", "value": theme}])
        self.value("window.isFormer = true")
        self.call("Page.navigate", url=url)
        self.wait("!window.isFormer && document.readyState", "complete")

    def value(self, script):
        result = self.call("Runtime.evaluate", expression=script, returnByValue=True, awaitPromise=True)
        assert "exceptionDetails" not in result, result
        return result["result"].get("value")

    def wait(self, script, expected=True):
        """Waits until the script yields `expected`, or a text in which that compiled pattern occurs."""
        def check():
            found = self.value(script)
            assert expected.search(found) if hasattr(expected, "search") else found == expected, f"{script}: {found!r}, {self.errors}"
        eventually(check, pause=0.1)

    def press(self, *keys):
        for key in keys:
            for kind in ["keyDown", "keyUp"]:
                self.call("Input.dispatchKeyEvent", type=kind, key=key, windowsVirtualKeyCode=KEYS[key], text="\r" * (key == "Enter"))

    def picture(self, name, height=1800):
        """Saves the page down to `height`, if SCREENSHOTS names a directory."""
        if directory := os.environ.get("SCREENSHOTS"):
            clip = self.call("Page.getLayoutMetrics")["cssContentSize"] | {"scale": 1}
            image = self.call("Page.captureScreenshot", captureBeyondViewport=True, clip=clip | {"height": min(clip["height"], height)})
            Path(directory).mkdir(parents=True, exist_ok=True)
            Path(directory, f"{name}.png").write_bytes(base64.b64decode(image["data"]))

    def _receive(self):
        while b"\0" not in self._input:
            if not select.select([self.process.stdout], [], [], 150)[0] or not (part := self.process.stdout.read(1 << 20)):
                raise RuntimeError("Chromium does not respond; see browser.log")
            self._input += part
        message, self._input = self._input.split(b"\0", 1)
        return json.loads(message)


def each(selector, attribute="innerText"):
    """A script for a property of every visible element that matches. In a text, a no-break space reads as a space."""
    values = f"[...document.querySelectorAll({json.dumps(selector)})].filter(one => one.checkVisibility()).map(one => one.{attribute})"
    return values + r".map(value => value?.replaceAll?.('\u00a0', ' ') ?? value)"


def text(selector):
    return each(selector) + r'.join("\n")'
