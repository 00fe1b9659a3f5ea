// The data of the pages, as the C++ side writes it. Times are microseconds; -1 stands for "never".

/** From, to, style, text, and the end of a lease if it shows one. Equal times make an instant. */
type Span = [number, number, string, string, number?];

interface Lane {
  group: string;
  label: string;
  process: string;
  path: string;
  /** The region of the lane's process, if it has one. */
  region?: string;
  /** It has calls that are shown only when their process or path is chosen. */
  calls: boolean;
  involved: boolean;
  spans: Span[];
}

/** Sender, receiver, kind, when it was sent, left and met its fate, and that fate unless it was delivered. */
type Message = [number, number, string, number, number, number, string];
/** Time, text, and the processes and paths that it mentions. */
type StoryLine = [number, string, string[], string[]];
/** Time, snapshot index, last, durable, commit, applied, and the first index and term of the latest runs of entries. */
type LogSample = [number, number, number, number, number, number, [number, number][]];
/** Input, effects, the step that caused it, and the number of effects that were carried out. */
type StepDetail = [string, string[], number, number];

/** From lab/campaign/figures.cc. */
interface Figures {
  availability: string;
  cases: { checker: string; judged: number; not_judged: number }[];
  cases_total: string;
  caveats: string[];
}

/** From sim/record/recording_json.cc. */
interface RunData extends Figures {
  page: "run";
  version: string;
  repro: string;
  /** What stands before and after options of `replay` in a command; null if no command takes them. */
  with_options: [string, string] | null;
  trace_hash: string;
  plan: string;
  note: string;
  /** For the heading; empty if no outage was long. */
  long_outage: string;
  violation: { checker: string; rule: string; at: number; message: string; expected: boolean } | null;
  reasons: [number, string][];
  end: number;
  cursor: number;
  from: number;
  to: number;
  processes: string[];
  lanes: Lane[];
  story: StoryLine[];
  logs: { process: string; samples: LogSample[] }[];
  /** Steps are numbered from 1. */
  steps: {
    first: number;
    gaps: number[];
    processes: number[];
    inputs: number[];
    input_names: string[];
    first_detailed: number;
    details: StepDetail[];
  };
  messages: Message[];
  left_out: string[];
}

/** What the reader has chosen on the page of a run; the URL's fragment holds it. */
interface View {
  cursor: number;
  from: number;
  to: number;
  process: string;
  path: string;
  /** Of several steps at the cursor; -1: the last. */
  step: number;
}

interface FailureGroup {
  checker: string;
  cause: string;
  count: number;
  seed_text: string;
  at: string;
  message: string;
  repro: string;
  plan: string;
  page: string;
  new?: boolean;
}

interface Probe {
  name: string;
  meaning: string;
  seeds: number;
  example?: string;
  reached_after?: number;
}

/** From lab/campaign/report.cc. */
interface CampaignData extends Figures {
  page: "campaign";
  verdict: string;
  seeds: string[];
  options: string;
  long_outage: string;
  version: string;
  seeds_run: number;
  partly_judged: number;
  simulated_seconds: number;
  suite_hash: string;
  dropped_lines: number;
  groups: FailureGroup[];
  groups_count: number;
  /** The seeds of all groups. */
  failed_count: number;
  inconclusive: { seed_text: string; note: string; repro: string }[];
  inconclusive_count: number;
  without_effect: { part: string; repro: string }[];
  without_effect_count: number;
  slow: { seed_text: string; message: string; repro: string }[];
  slow_count: number;
  missing: { shard: number; shards: number; count: number; first: string[]; command: string }[];
  missing_count: number;
  probes: Probe[];
  profiles: { name: string; seeds: number; faults: Record<string, number> }[];
}

/** From lab/campaign/kill_matrix.cc. */
interface MutantsData {
  page: "mutants";
  verdict: string;
  build: string;
  caught: number;
  mutants: { id: string; what: string; target: string; killed_by: string; seeds: string; caught: boolean; repro: string }[];
  missing: string[];
}

/** Rows of text with their age; `problem` says why they are missing or old. */
interface LiveTable {
  columns: string[];
  rows: string[][];
  age: number;
  problem: string;
}

/** From cli/dashboard, at "data". The times of its lanes are negative: 0 is now. */
interface LiveData {
  headline: string;
  level: string;
  problems: string[];
  replicas: LiveTable;
  lanes: Lane[];
  locks: LiveTable;
  sessions: LiveTable;
  zookeeper: LiveTable | null;
  events: LiveTable;
}

/** From cli/dashboard, at "tree/PATH". */
interface LiveDirectory {
  children: { name: string; directory: boolean; text: string }[];
  problem: string;
}

interface ExploredState {
  role: string;
  text: string;
  log: number[];
  snapshot: number;
  durable: number;
  commit: number;
}

/** From lab/commands/explore. A search without a violation has no steps, and a replay no bounds. */
interface ExploreData {
  page: "explore";
  verdict: string;
  summary: string;
  version: string;
  violation: { checker: string; message: string } | null;
  bounds?: string;
  start?: ExploredState[];
  steps?: { step: string; replica: number; received: string; sent: string[]; state: ExploredState }[];
  repro?: string;
}

interface Difference {
  value: number;
  low: number | null;
  high: number | null;
  clear: boolean;
}

interface ComparedFigure {
  id: string;
  label: string;
  unit: string;
  of_kind: boolean;
  /** By variant; null: it lacks the figure. */
  values: (number | null)[];
  /** For each variant after the first, from its base. */
  differences: (Difference | null)[];
}

/** The tag, attributes, text and children of an SVG element. */
type Drawing = [string, Record<string, string>, string, Drawing[]];

interface DrawnPlot {
  id: string;
  title: string;
  svg: Drawing;
}

/** From lab/compare/figure_options.cc. */
interface CompareData {
  page: "compare";
  variants: { name: string; version: string; build: string; options: string }[];
  pairs: number;
  pairs_matching: number | null;
  notes: string[];
  violations: { variant: string; count: number; checker: string; message: string; repro: string }[];
  figures: ComparedFigure[];
  period: { text: string };
  /** A column for each value of the first dimension, and a row with indexes of variants for each value of the second. */
  grid: { name: string; columns: string[]; rows: { label: string; variants: (number | null)[] }[] };
  distribution_plots: DrawnPlot[];
  figure_plots: DrawnPlot[];
}

type PageData = (CompareData | RunData | CampaignData | MutantsData | ExploreData | { page: "live" }) & {
  /** The id of the mutant that was switched on in the program, if any. */
  planted_bug?: string;
};
