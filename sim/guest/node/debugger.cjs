// Stops a Node worker for its inspector. It is loaded only into the attempt that is to stop. The other side is
// sim/process/debugger/attendant.h.
"use strict";

const asyncHooks = require("node:async_hooks");
const fs = require("node:fs");
const inspector = require("node:inspector");
const path = require("node:path");
const { fileURLToPath } = require("node:url");
const { isMainThread } = require("node:worker_threads");

const FOLDER = process.env.SINKPROOF_DEBUG;
const DUE = path.join(FOLDER, "due");

/**
 * @param {string} url of a script
 * @returns {string} its path if it is the worker's own, or else ""
 */
function ownFile(url) {
  const file = url.startsWith("file:") ? fileURLToPath(url) : url;
  return path.isAbsolute(file) && path.dirname(file) !== __dirname && !file.includes("/node_modules/") ? file : "";
}

/**
 * Sets a breakpoint on each line. V8 lists only a thousand places at a time.
 * @param {inspector.Session} session
 * @param {string} scriptId
 */
function breakEverywhere(session, scriptId) {
  for (let lineNumber = 0, before = -1; lineNumber > before; ) {
    before = lineNumber;
    session.post("Debugger.getPossibleBreakpoints", { start: { scriptId, lineNumber } }, (_, found) => {
      for (const location of found?.locations ?? []) {
        if (location.lineNumber >= lineNumber) {
          session.post("Debugger.setBreakpoint", { location });
          lineNumber = location.lineNumber + 1;
        }
      }
    });
  }
}

/**
 * Returns once a client has attached. The worker then stays paused for that one.
 * @param {string} place
 */
function awaitClient(place) {
  const [port] = fs.readFileSync(path.join(FOLDER, "watch"), "utf8").split(" ");
  inspector.open(Number(port), "127.0.0.1");
  fs.appendFileSync(path.join(FOLDER, "events"), `Snode\t${place}\t\t${process.execPath}\0`);
  inspector.waitForDebugger();
}

/** The session leaves at the first pause, and takes its breakpoints with it. */
function pauseAtOwnLine() {
  const session = new inspector.Session();
  const files = new Map();
  let isEnabled = false;
  session.on("Debugger.scriptParsed", ({ params: { scriptId, url } }) => {
    if (ownFile(url)) {
      files.set(scriptId, ownFile(url));
      if (isEnabled) breakEverywhere(session, scriptId);
    }
  });
  session.on("Debugger.paused", ({ params }) => {
    const { scriptId, lineNumber } = params.callFrames[0].location;
    if (fs.existsSync(DUE)) {
      fs.renameSync(DUE, path.join(FOLDER, "held"));
      awaitClient(`${path.relative(".", files.get(scriptId) ?? "")}:${lineNumber + 1}`);
    }
    session.post("Debugger.disable");
  });
  session.connect();
  session.post("Debugger.enable");
  isEnabled = true;
  for (const scriptId of files.keys()) breakEverywhere(session, scriptId);
}

const hook = asyncHooks.createHook({ before: pauseIfDue });

function pauseIfDue() {
  if (fs.existsSync(DUE)) {
    hook.disable();
    pauseAtOwnLine();
  }
}

if (isMainThread) {
  hook.enable();
  pauseIfDue();
}
