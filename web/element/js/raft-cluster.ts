// The element <raft-cluster>: a living Raft cluster in the middle of a text.
import { type Cluster, type Options, type Raft, type Scene, checkText, createCluster, load, speak } from "./program.js";
import type { Change, LessonState, NodeState, State } from "./program/raftarium.js";
import css from "./style.js";

/** The events of the element. Their details have the fields that `Change` lists. */
export interface Moment {
  leader: Extract<Change, { type: "leader" }>;
  commit: Extract<Change, { type: "commit" }>;
  node: Extract<Change, { type: "node" }>;
  /** The cluster is drawn, and reacts. */
  ready: State;
  /** The run could not be loaded. */
  error: Error;
}

const LABELS = {
  en: { play: "Play", pause: "Pause", send: "Send a command", loading: "Loading …", cluster: "Raft cluster" },
  de: { play: "Abspielen", pause: "Anhalten", send: "Befehl senden", loading: "Lädt …", cluster: "Raft-Cluster" },
};

/** Program and picture are loaded when the element is this near to the window. */
const PRELOAD_MARGIN = "400px";
/** Time between two updates of the caption, in milliseconds. */
const CAPTION_INTERVAL_MS = 120;

/** The attributes that choose the run. A change of one loads the cluster again. */
const RUN_ATTRIBUTES = ["nodes", "seed", "writing", "raft", "scene", "run", "lesson"];

/** The attribute `lesson` is a link into the page, and not the address of a file. */
const LESSON_LINK = /#(tour(\/|$)|lesson=)/;
const LESSON_BUTTONS = ["back", "next", "hint"] as const;

type Part =
  | "frame" | "stage" | "foot" | "text" | "says" | "why" | "result" | "hints" | "answers" | "play" | "send" | "position"
  | (typeof LESSON_BUTTONS)[number];

// Node.js has no elements, but can use clusters without a picture.
const Base = globalThis.HTMLElement ?? (class {} as typeof HTMLElement);

let sheet: CSSStyleSheet | undefined;

function styles(): CSSStyleSheet {
  if (!sheet) {
    sheet = new CSSStyleSheet();
    sheet.replaceSync(css);
  }
  return sheet;
}

let pixel: CanvasRenderingContext2D | null | undefined;

/** Returns whether a colour is light. It can have any notation of CSS, such as `oklch(0.97 0 0)`, because the browser paints it. */
function isLight(color: string): boolean {
  if (!pixel) {
    const canvas = document.createElement("canvas");
    canvas.width = canvas.height = 1;
    pixel = canvas.getContext("2d", { willReadFrequently: true });
  }
  if (!pixel) return false;
  pixel.clearRect(0, 0, 1, 1);
  pixel.fillStyle = color;
  pixel.fillRect(0, 0, 1, 1);
  const [red = 0, green = 0, blue = 0] = pixel.getImageData(0, 0, 1, 1).data;
  return red + green + blue > 382;
}

function part(name: string, tag = "div"): HTMLElement {
  const element = document.createElement(tag);
  element.className = name;
  element.setAttribute("part", name);
  return element;
}

function button(name: string, label: string, act: () => void): HTMLElement {
  const element = part(name, "button");
  element.textContent = label;
  element.addEventListener("click", act);
  return element;
}

/** Leaves an unchanged text alone, so that screen readers do not repeat it. */
function write(element: Element, text: string): void {
  if (element.textContent !== text) element.textContent = text;
}

export class RaftCluster extends Base {
  static observedAttributes = [...RUN_ATTRIBUTES, "speed", "theme", "controls"];

  /** Resolves when the cluster can be used. Waiting for it loads the cluster even if the element is far from the window. */
  get ready(): Promise<Cluster> {
    this.#loading ??= this.#load();
    return this.#loading;
  }

  #cluster?: Cluster;
  #loading?: Promise<Cluster>;
  /** How many loads have begun. */
  #loads = 0;
  #parts?: Record<Part, HTMLElement>;
  #observers: { disconnect(): void }[] = [];
  #listening?: AbortController;
  #isVisible = false;
  #request = 0;
  #captionUpdatedAt = 0;
  /** The keys that the element has used, until they are released. */
  #usedKeys = new Set<string>();

  connectedCallback(): void {
    this.#build();
    const listening = new AbortController();
    this.#listening = listening;
    const { signal } = listening;
    const near = new IntersectionObserver(
      (seen) => seen.some((entry) => entry.isIntersecting) && this.ready.catch(() => undefined),
      { rootMargin: PRELOAD_MARGIN },
    );
    const seen = new IntersectionObserver((entries) => {
      this.#isVisible = entries.at(-1)?.isIntersecting ?? false;
      this.#run();
    });
    const size = new ResizeObserver(() => this.#measure());
    near.observe(this);
    seen.observe(this);
    size.observe(this.#parts!.stage);
    this.#observers = [near, seen, size];
    document.addEventListener("visibilitychange", () => this.#run(), { signal });
    for (const query of ["(prefers-color-scheme: dark)", "(prefers-reduced-motion: reduce)"])
      matchMedia(query).addEventListener("change", () => this.#applyTheme(), { signal });
    this.#applyTheme();
  }

  disconnectedCallback(): void {
    for (const observer of this.#observers) observer.disconnect();
    this.#listening?.abort();
    this.#isVisible = false;
    this.#run();
  }

  attributeChangedCallback(name: string, before: string | null, now: string | null): void {
    if (before === now) return;
    if (RUN_ATTRIBUTES.includes(name) && this.#loads > 0) {
      this.#loading = this.#load();
      // The caption and the `error` event report a failure.
      this.#loading.catch(() => undefined);
    }
    if (name === "speed" && this.#cluster) this.#cluster.setSpeed(this.getAttribute("speed") ?? "1/50");
    if (!this.#parts) return;
    this.#showControls();
    this.#applyTheme();
  }

  // ---- what a page can do ----

  /** The state of the run, or `undefined` before it is loaded. */
  get state(): State | undefined {
    return this.#cluster?.state();
  }

  /** The state of each node. */
  get nodes(): NodeState[] {
    return this.#cluster?.nodes() ?? [];
  }

  /** Sets the attribute `nodes`. React and Vue set a property instead of an attribute if the element has one of that name. */
  set nodes(count: number | string | null | undefined) {
    if (count === null || count === undefined) this.removeAttribute("nodes");
    else this.setAttribute("nodes", String(count));
  }

  /** Calls `handler` on each event of this kind. Returns a function that ends this. */
  on<Kind extends keyof Moment>(kind: Kind, handler: (detail: Moment[Kind]) => void): () => void {
    const listener = (event: Event) => handler((event as CustomEvent<Moment[Kind]>).detail);
    this.addEventListener(kind, listener);
    return () => this.removeEventListener(kind, listener);
  }

  play = () => this.#do((cluster) => cluster.play(true));
  pause = () => this.#do((cluster) => cluster.play(false));
  /** Crashes a node, such as "B", or the leader if no node is named. */
  stop = (node?: string | null) => this.#do((cluster) => cluster.stop(node));
  /** Starts a stopped node again. */
  start = (node: string) => this.#do((cluster) => cluster.start(node));
  /** Cuts the link between two nodes. */
  cut = (a: string, b: string) => this.#do((cluster) => cluster.cut(a, b));
  /** Restores the link between two nodes, or all links. */
  restore = (a?: string, b?: string) => this.#do((cluster) => (a && b ? cluster.restore(a, b) : cluster.restoreAll()));
  /** Separates some nodes, such as "AB", from the others. */
  split = (nodes: string) => this.#do((cluster) => cluster.split(nodes));
  /** Sends a client's request, such as "set x 5", to the leader or to a node. */
  send = (command: string, node?: string) => this.#do((cluster) => cluster.send(command, node));
  /** Lets the client send one write after another. `false` stops that. */
  keepWriting = (on = true) => this.#do((cluster) => cluster.keepWriting(on));
  /** Goes to a simulated time, in milliseconds, but not beyond the end of the run. */
  seek = (millis: number) => this.#do((cluster) => cluster.seek(millis));

  async #do(act: (cluster: Cluster) => void): Promise<void> {
    act(await this.ready);
    this.#draw();
    this.#notify(true);
    this.#run();
  }

  // ---- the picture ----

  #language(): "en" | "de" {
    return this.closest("[lang]")?.getAttribute("lang")?.startsWith("de") ? "de" : "en";
  }

  #autoplays(): boolean {
    return this.getAttribute("autoplay") !== "0" && !matchMedia("(prefers-reduced-motion: reduce)").matches;
  }

  #build(): void {
    if (this.#parts) return;
    const root = this.attachShadow({ mode: "open" });
    root.adoptedStyleSheets = [styles()];
    const words = LABELS[this.#language()];
    const [frame, stage, foot, caption, says, why] = [
      part("raft"),
      part("stage"),
      part("foot"),
      part("caption", "p"),
      part("says", "b"),
      part("why", "span"),
    ];
    const play = button("play", this.#autoplays() ? words.pause : words.play, () =>
      void this.#do((cluster) => cluster.play(!cluster.state().playing)).catch(() => undefined));
    const [text, result, hints, answers, position] = [
      part("text"),
      part("result", "b"),
      part("hints", "span"),
      part("answers"),
      part("position", "span"),
    ];
    answers.role = "group";
    const lessonButton = (name: (typeof LESSON_BUTTONS)[number]) =>
      button(name, "", () => this.#inLesson((cluster) => cluster.pressButton(name)));
    const [back, next, hint] = [lessonButton("back"), lessonButton("next"), lessonButton("hint")];
    let count = 5;
    const send = button("send", words.send, () => void this.send(`set x ${++count}`).catch(() => undefined));
    caption.append(says, " ", why, " ", result, " ", hints);
    text.append(caption, answers);
    foot.append(play, back, next, hint, send, position, text);
    frame.append(stage, foot);
    // element.css gives the colour a transition, so that this event reports each change of the page's colours.
    frame.addEventListener("transitionend", ({ target, propertyName }) => {
      if (target === frame && propertyName === "color") this.#applyTheme();
    });
    root.append(frame);
    stage.addEventListener("click", ({ target, clientX, clientY }) => this.#press(target, clientX, clientY));
    frame.addEventListener("keydown", (event) => this.#keyDown(event));
    // Some slide decks act when a key is released.
    frame.addEventListener("keyup", (event) => {
      if (this.#usedKeys.delete(event.key)) event.stopPropagation();
    });
    this.setAttribute("role", this.getAttribute("role") ?? "figure");
    this.ariaLabel ??= words.cluster;
    this.#parts = { frame, stage, foot, text, says, why, result, hints, answers, play, back, next, hint, send, position };
    this.#showLesson();
    this.#showControls();
  }

  #showControls(): void {
    this.#parts!.foot.hidden = this.getAttribute("controls") === "0";
  }

  /** Shows the question, the verdict and the buttons of a lesson, or removes them. */
  #showLesson(lesson?: LessonState): void {
    const parts = this.#parts!;
    const { foot, text, answers } = parts;
    if (foot.hasAttribute("data-lesson") !== Boolean(lesson)) {
      // The text of a lesson is above its buttons, also for the keyboard.
      if (foot.toggleAttribute("data-lesson")) foot.prepend(text);
      else foot.append(text);
      text.ariaLive = lesson ? "polite" : null;
    }
    for (const name of ["result", "hints", "position"] as const) write(parts[name], lesson?.[name] ?? "");
    for (const name of LESSON_BUTTONS) {
      const label = lesson?.buttons[name];
      // A hidden button would lose the focus.
      if (!label && parts[name].matches(":focus")) parts.back.focus({ preventScroll: true });
      parts[name].hidden = !label;
      write(parts[name], label ?? "");
    }
    parts.send.hidden = lesson?.needsClient === false;

    const labels = lesson?.answers ?? [];
    answers.ariaLabel = lesson?.task ?? null;
    answers.hidden = labels.length === 0;
    if (answers.children.length !== labels.length)
      answers.replaceChildren(...labels.map((_, index) => button("answer", "", () => this.#inLesson((cluster) => cluster.answer(index)))));
    labels.forEach((label, index) => {
      const answer = answers.children[index]!;
      write(answer, label);
      answer.ariaPressed = String(lesson?.chosen === index);
      answer.ariaDisabled = String(lesson?.right !== null);
      answer.toggleAttribute("data-right", lesson?.right === index);
    });
  }

  /** Each step of a lesson sets its own speed, but the attribute has the last word. */
  #inLesson(act: (cluster: Cluster) => void): void {
    const speed = this.getAttribute("speed");
    this.#do((cluster) => {
      act(cluster);
      if (speed !== null) cluster.setSpeed(speed);
    }).catch(() => undefined);
  }

  /** Keeps the keys that the element uses from the page: slide decks act even on a key whose default is prevented. */
  #keyDown(event: KeyboardEvent): void {
    this.#usedKeys.delete(event.key);
    if (this.closest('[hidden], [aria-hidden="true"]')) {
      // A deck has turned the slide, and left the focus behind.
      (event.target as HTMLElement | SVGElement).blur();
    } else if (this.#useKey(event)) {
      this.#usedKeys.add(event.key);
      event.stopPropagation();
    }
  }

  /** Enter and Space press what has the focus, and the arrow keys move the focus. Returns whether the key was used. */
  #useKey(event: KeyboardEvent): boolean {
    const { key, target } = event;
    if (event.altKey || event.ctrlKey || event.metaKey || !(target instanceof Element)) return false;
    const presses = key === "Enter" || key === " ";
    // The browser presses a button itself.
    if (!this.#parts!.stage.contains(target)) return presses && target instanceof HTMLButtonElement;
    if (presses) this.#press(target);
    else if (!this.#cluster?.rove(target, key)) return false;
    event.preventDefault();
    return true;
  }

  #press(target: EventTarget | null, x = Number.NaN, y = Number.NaN): void {
    if (target instanceof Element) void this.#do((cluster) => cluster.click(target, x, y)).catch(() => undefined);
  }

  /** Takes the colours from the text around the element. */
  #applyTheme(): void {
    const given = this.getAttribute("theme");
    const isDark = isLight(getComputedStyle(this).color);
    this.#parts!.frame.dataset["theme"] = given === "dark" || given === "light" ? given : isDark ? "dark" : "light";
    this.#draw();
  }

  /** Loads the run that the attributes name. If they change meanwhile, the later load wins. */
  async #load(): Promise<Cluster> {
    this.#build();
    const parts = this.#parts!;
    const attempt = ++this.#loads;
    const isStale = () => attempt !== this.#loads;
    parts.says.textContent = LABELS[this.#language()].loading;
    try {
      await load();
      if (isStale()) return this.ready;
      speak(this.#language());
      const cluster = await createCluster(await this.#options());
      if (isStale()) return this.ready;
      this.#show(cluster);
      return cluster;
    } catch (error) {
      if (isStale()) return this.ready;
      this.#loading = this.#cluster = undefined;
      const shown = error instanceof Error ? error : new Error(String(error));
      parts.stage.replaceChildren();
      parts.says.textContent = shown.message;
      parts.why.textContent = "";
      this.#showLesson();
      this.#fire("error", shown);
      throw shown;
    }
  }

  async #options(): Promise<Options> {
    const lesson = this.getAttribute("lesson");
    const link = lesson !== null && LESSON_LINK.test(lesson) ? lesson : undefined;
    return {
      nodes: this.hasAttribute("nodes") ? Number(this.getAttribute("nodes")) : undefined,
      seed: this.getAttribute("seed") ?? undefined,
      writing: ["", "1"].includes(this.getAttribute("writing") ?? "0"),
      raft: (this.getAttribute("raft") as Raft | null) ?? undefined,
      run: this.getAttribute("run") ?? link,
      scene: (this.getAttribute("scene") as Scene | null) ?? undefined,
      lesson: lesson === null || link ? undefined : await fetchText(lesson),
    };
  }

  /** Shows a new cluster in place of the present one. */
  #show(cluster: Cluster): void {
    const speed = this.getAttribute("speed");
    const isLesson = cluster.state().lesson !== undefined;
    // A lesson has its own speed, and it waits at questions and challenges.
    if (speed !== null || !isLesson) cluster.setSpeed(speed ?? "1/50");
    if (!this.#autoplays()) cluster.play(false);
    else if (!isLesson) cluster.play(true);
    this.#parts!.stage.replaceChildren();
    cluster.drawIn(this.#parts!.stage);
    this.#cluster = cluster;
    this.#measure();
    this.#notify(true);
    this.#run();
    this.#fire("ready", cluster.state());
  }

  #fire<Kind extends keyof Moment>(kind: Kind, detail: Moment[Kind]): void {
    this.dispatchEvent(new CustomEvent(kind, { detail }));
  }

  #measure(): void {
    // Not `getBoundingClientRect`: slides are often scaled, and the picture is scaled with them.
    const { clientWidth: width, clientHeight: height } = this.#parts!.stage;
    if (width === 0) return;
    this.#cluster?.resize(width, height);
    this.#draw();
  }

  /** Requests frames while the run plays and can be seen. */
  #run(): void {
    cancelAnimationFrame(this.#request);
    this.#request = 0;
    if (this.#cluster && this.#isVisible && !document.hidden) this.#request = requestAnimationFrame((now) => this.#frame(now));
    else this.#cluster?.forgetFrame();
  }

  #frame(now: number): void {
    const more = this.#draw(now);
    this.#notify(!more);
    this.#request = more ? requestAnimationFrame((next) => this.#frame(next)) : 0;
  }

  #draw(now = performance.now()): boolean {
    return this.#cluster?.frame(now, matchMedia("(prefers-reduced-motion: reduce)").matches) ?? false;
  }

  /** Reports changes, and updates the caption unless it was updated shortly before. */
  #notify(isUrgent: boolean): void {
    if (!this.#cluster || !this.#parts) return;
    for (const change of this.#cluster.changes()) this.#fire(change.type, change as never);
    const now = performance.now();
    if (!isUrgent && now - this.#captionUpdatedAt < CAPTION_INTERVAL_MS) return;
    this.#captionUpdatedAt = now;
    const { playing, caption, why, lesson } = this.#cluster.state();
    const words = LABELS[this.#language()];
    write(this.#parts.says, caption);
    write(this.#parts.why, lesson?.task ?? why);
    this.#showLesson(lesson);
    write(this.#parts.play, playing ? words.pause : words.play);
  }
}

async function fetchText(address: string): Promise<string> {
  const answer = await fetch(address);
  if (!answer.ok) throw new Error(`${address}: ${answer.status}`);
  const bytes = new Uint8Array(await answer.arrayBuffer());
  // Unlike `text()`, a reader obeys a byte-order mark.
  const reader = new FileReader();
  reader.readAsText(new Blob([bytes]));
  await new Promise((done) => reader.addEventListener("loadend", done));
  return checkText(bytes, String(reader.result));
}

if (globalThis.customElements && !customElements.get("raft-cluster")) customElements.define("raft-cluster", RaftCluster);

declare global {
  interface HTMLElementTagNameMap {
    "raft-cluster": RaftCluster;
  }
}
