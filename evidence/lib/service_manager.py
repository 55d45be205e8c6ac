#!/usr/bin/env python3
"""Stands in for systemctl, launchctl or schtasks, whichever name it is called by. It reads the service's file, and runs a real process.

It follows systemctl(1), launchctl(1), launchd.plist(5) and the reference of schtasks, also where a command exits with 0 although it has
failed. MOCK_STATE names its folder. MOCK_FAULT may be "no-start", "crash" or "no-stop", which it does not report, or "denied".
"""
import json
import os
import plistlib
import re
import shlex
import signal
import subprocess
import sys
import time
from pathlib import Path
from xml.etree import ElementTree

FOLDER = Path(os.environ["MOCK_STATE"])
FAULT = os.environ.get("MOCK_FAULT")
NAME = Path(sys.argv[0]).stem
FILE = FOLDER / f"{NAME}.json"
state = json.loads(FILE.read_text()) if FILE.exists() else {}


def fail(code, message):
    print(message, file=sys.stderr)
    sys.exit(code)


def running():
    try:
        return "\nState:\tZ" not in Path(f"/proc/{state.get('pid')}/status").read_text()
    except OSError:
        return False


def start(command, variables, log=os.devnull):
    """A service inherits neither the variables nor the folder of the caller."""
    if FAULT == "crash":
        command = ["sh", "-c", "echo the program has crashed >&2; exit 1"]
    if FAULT != "no-start" and not running():
        with open(log, "ab") as errors:
            state["pid"] = subprocess.Popen(command, env={"PATH": "/usr/bin:/bin", **variables}, cwd="/", start_new_session=True,
                                            stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, stderr=errors).pid


def stop(number, wait=True):
    if FAULT != "no-stop" and running():
        os.kill(state["pid"], number)
        while wait and running():
            time.sleep(0.05)


def systemctl(scope, verb, *rest):
    assert scope == "--user"
    if verb == "is-active":
        sys.exit(0 if running() else 3)
    if FAULT == "denied":
        fail(1, "Failed to connect to bus: No medium found")
    if verb == "restart" or (verb == "disable" and "--now" in rest):
        stop(signal.SIGTERM)
    if verb == "restart":
        config = os.environ.get("XDG_CONFIG_HOME") or Path.home() / ".config"
        unit = Path(config, "systemd/user", rest[0]).read_text().replace("%%", "%")
        variables = dict(shlex.split(value)[0].split("=", 1) for value in re.findall(r"(?m)^Environment=(.*)", unit))
        start(shlex.split(re.search(r"(?m)^ExecStart=(.*)", unit)[1].replace("$$", "$")), variables, FOLDER / "journal")


def launchctl(verb, target, *rest):
    # launchd frees a label only some time after its process has ended.
    if time.time() > state.get("unloads", float("inf")) and not running():
        del state["unloads"], state["job"]
    if verb in ("load", "unload"):
        state["disabled"] = verb == "unload" and target == "-w"
        fail(0, f"{verb.capitalize()} failed: 5: Input/output error")
    if target.split("/")[:2] != ["gui", str(os.getuid())] or (FAULT == "denied" and verb != "print"):
        fail(125, "Domain does not support specified action")
    if verb == "enable":
        state["disabled"] = False
    elif verb == "bootstrap":
        if "job" in state or state.get("disabled"):
            fail(5, "Bootstrap failed: 5: Input/output error")
        job = plistlib.loads(Path(rest[0]).read_bytes())
        state["job"] = f"{target}/{job['Label']}"
        if job.get("RunAtLoad"):
            start(job["ProgramArguments"], job["EnvironmentVariables"], job["StandardErrorPath"])
    elif target != state.get("job"):
        fail(*{"print": (113, "Could not find service"), "bootout": (3, "Boot-out failed: 3: No such process")}[verb])
    elif verb == "bootout":
        stop(signal.SIGTERM, wait=False)
        state["unloads"] = time.time() + 1


def windows_words(line):
    """Splits a command line as the C runtime does."""
    def unquote(match):
        return "\\" * (len(match[1]) // 2) + '"' * (len(match[1]) % 2)
    return [re.sub(r'(\\*)"', unquote, word) for word in re.findall(r'(?:"(?:\\.|[^"\\])*"|[^ "])+', line)]


def schtasks(verb, *rest):
    if FAULT == "denied" and verb != "/Query":
        fail(1, "ERROR: Access is denied.")
    name = rest[rest.index("/TN") + 1]
    if verb in ("/Create", "/Delete") and "job" in state and "/F" not in rest:
        fail(0, "WARNING: Are you sure (Y/N)?")
    if verb == "/Create":
        action = ElementTree.parse(rest[rest.index("/XML") + 1]).find("{*}Actions/{*}Exec")
        state.update(job=name, disabled=False, line=action.findtext("{*}Command") + " " + action.findtext("{*}Arguments"))
    elif name != state.get("job"):
        fail(1, "ERROR: The system cannot find the file specified.")
    elif verb == "/Change":
        state["disabled"] = "/DISABLE" in rest
    elif verb == "/Run":
        program, *arguments = windows_words(state["line"])
        if state["disabled"]:
            fail(1, "ERROR: The scheduled task could not run because it is disabled.")
        if program.endswith("/javaw.exe"):
            start([program.removesuffix("w.exe"), *arguments], {"LC_ALL": "C.UTF-8"})
        print("SUCCESS: Attempted to run the scheduled task.")
    elif verb == "/End":
        stop(signal.SIGKILL)
    elif verb == "/Delete":
        # The repeating trigger fires at the worst moment, and deleting a task does not end its instance.
        if not state["disabled"]:
            schtasks("/Run", *rest)
        del state["job"]


try:
    {"systemctl": systemctl, "launchctl": launchctl, "schtasks": schtasks}[NAME](*sys.argv[1:])
finally:
    FILE.write_text(json.dumps(state))
