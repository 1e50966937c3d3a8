type Awaitable<T> = T | PromiseLike<T>

/** The address of a Redis server. */
export interface Node {
  host: string
  port: number
  readonly url: string
}

/**
 * The lock of one client. Times are in milliseconds. An error makes the outcome of a call unknown,
 * unless `refuses` returns true for it. If the lock declares `threads`, calls overlap. If it declares
 * `cancel`, the signal of a pending call may be aborted.
 */
export interface Lock<Lease = any> {
  /** Returns a lease, which can be any value; null, undefined, false or 0 means no. A lock that tries only once can ignore the timeout. */
  acquire?(timeout: number, signal: AbortSignal): Awaitable<Lease | null | undefined | false>
  /** False or 0 means that the lease was no longer held. */
  release?(lease: Lease, signal: AbortSignal): unknown
  /** In place of acquire and release: awaits work while holding the lock. Returning without calling it means no. */
  hold?(timeout: number, work: (lease?: Lease) => Promise<unknown>, signal: AbortSignal): unknown
  /** Stops the lock's connections and timers. With it, tests run faster. */
  close?(): unknown
  /** Like acquire, for a reader of a read/write lock. */
  acquireRead?(timeout: number, signal: AbortSignal): Awaitable<Lease | null | undefined | false>
  /** False or 0 means that the lease was no longer held. */
  extend?(lease: Lease, ttl: number, signal: AbortSignal): unknown
  /** Returns the fencing token. */
  fence?(lease: Lease): Awaitable<number | bigint>
  /** Returns the validity of a lease that was just granted or extended. */
  remaining?(lease: Lease): Awaitable<number>
  /** Returns whether an error means that the call definitely failed. */
  refuses?(error: any, verb: string): boolean
}

export type LockClass = new (name: string, ttl: number, nodes: Node[]) => Lock

export interface CommonOptions {
  /** The least severity that fails the test. Default: bug. */
  failOn?: 'bug' | 'availability' | 'limit'
  /** Stops at the first finding that fails the test. */
  first?: boolean
  /** Milliseconds of real time after which no further run starts. The test then fails as unknown. */
  budget?: number
  /** A file of accepted findings. Run the test with HOLDFAST_ACCEPT=1 to write it. */
  baseline?: string
  /** Additional environment variables. */
  env?: Record<string, string>
  /** Where commands run and relative paths start. Default: the current directory. */
  directory?: string
  /** Flags for the node processes that load the test file. */
  nodeArgs?: string[]
  /** Interrupts the test. */
  signal?: AbortSignal
}

export interface LockOptions extends CommonOptions {
  /** The lock uses several independent nodes. */
  quorum?: boolean
  reentrant?: boolean
  fair?: boolean
  /** Several tasks may share one lock object. */
  threads?: boolean
  /** The lock's methods heed their signal. */
  cancel?: boolean
  /** Makes the lock a semaphore. */
  permits?: number
  /** The lock renews its leases automatically. */
  renews?: boolean
  /** The lock calls `lost` when it loses a lease. */
  reportsLoss?: boolean
  /** Its release does not report whether it succeeded. */
  silentRelease?: boolean
  /** The fraction of the TTL that the lock subtracts for clock drift. */
  drift?: number
  /** The lock stays taken for this many milliseconds after it is acquired, even if it is released sooner. */
  minHold?: number
  /** The TTL in milliseconds of a lock that cannot be given one. */
  fixedTtl?: number
  /** The keys that decide who holds the lock, with $NAME for its name. */
  keys?: string[]
  /** Its client is in that mode. The nodes are then the sentinels or the seed nodes. */
  topology?: 'sentinel' | 'cluster'
  /** Runs only these scenarios, and no fault search. */
  scenarios?: string[]
}

/** A shell command, or a program with its arguments. */
export type Command = string | string[]

/** An application. The options are the flags of `holdfast test`. Times are in milliseconds. */
export interface App<Step = Command | (() => unknown)> extends CommonOptions {
  /** Runs in several copies, which find Redis in the environment variable REDIS_URL. */
  worker?: Step
  /** In place of worker: a Procfile whose programs run together. */
  procfile?: string
  /** In place of worker: several programs by their names. */
  programs?: Record<string, Command | Program>
  /** The number of replicas of some programs. Default: 2, and 1 for a scheduler. */
  scale?: Record<string, number>
  /** One request or a list of them. Each calls the worker, a server, at the port in the environment variable PORT. */
  request?: Exclude<Step, string[]> | Step[]
  /** Runs before each run. */
  setup?: Step
  /** Calls the server in each run, before the requests and without faults: to log in, or to load data. */
  prepare?: Step
  /** Runs after each run. The test fails if it fails, throws or returns false. */
  check?: Step
  /** A regular expression. The test fails if a line of output that matches appears twice. */
  once?: string
  workers?: number
  /** How long workers that never end run, in virtual time (--for). */
  duration?: number
  /** Starts PostgreSQL with a virtual clock. Programs find it in DATABASE_URL, and at port 5432 of any host. */
  postgres?: boolean
  /** Starts MySQL or MariaDB with a virtual clock. Programs find it in DATABASE_URL, and at port 3306 of any host. */
  mysql?: boolean
  /** Settings of that server, each as NAME=VALUE. */
  mysqlSetting?: string[]
  /** Runs once, and leaves the schema and the data from which each run starts. Without mysql, it implies postgres. */
  migrate?: Step
  /** Patterns of the files whose change makes migrate run again. Default: all that it reads. */
  migrateInput?: string[]
  /** The URLs of real servers that workers may reach. They are written to many times. */
  real?: string[]
  /** The addresses of further simulated Redis servers: host:port or redis:// URLs. */
  redis?: string[]
  /** The Redis deployment that workers use. Default: one node. */
  topology?: 'replicated' | 'sentinel' | 'cluster'
  /** The same as failOn: 'limit'. */
  fenced?: boolean
  /** Answers HTTP, HTTPS and SMTP to any host inside the simulation. */
  outbound?: boolean
  /** A file or directory of WireMock mappings with those answers. It implies outbound. */
  stubs?: string
  /** Requires that no effect happens more often, and no update is lost, than with one worker at a time. */
  serial?: boolean
  /** Regular expressions for the keys, tables, files, lines and calls that may differ from that. */
  serialIgnore?: string[]
  /** Runs only the plans that find most bugs. With a budget, further plans follow until it is spent. */
  quick?: boolean
  /** The limit of the runs that search the orders of requests. Default: 60. */
  orders?: number
  /** 2 also tries pairs of faults. */
  faults?: 1 | 2
  /** The milliseconds from SIGTERM until a worker is killed. Default: 30 seconds. */
  grace?: number
  /** Patterns of the keys that are locks, such as 'lock:*'. Default: inferred from their use. */
  lockKey?: string[]
  /** Patterns of keys that are no locks, such as `cache:*`. */
  dataKey?: string[]
  /** Also prints the schedule of each design limit. */
  showLimits?: boolean
  /** Runs on all cores, each with a temporary copy of the PostgreSQL database. */
  cloneDatabases?: boolean
  seed?: number | bigint
}

export interface Result {
  /** 0 for a pass, 10 for a violation, 11 for unknown, 12 for an error, 64 for wrong options. */
  exitCode: number
  /** The report. A test that passes may still list availability issues and design limits. */
  text: string
  /** Where the JSON result and the stored runs are. */
  directory: string
  /** The HTML timelines of the findings. */
  reports: string[]
}

/** Defines a test of a lock: a class in the test file, or the path of a lock file. */
export type TestLock = (name: string, lock: LockClass | string, options?: LockOptions) => void

/** Defines a test of an application. */
export type TestApp = (name: string, app: App) => void

/** One of several named programs. */
export interface Program {
  command: Command
  replicas?: number
  environment?: Record<string, string>
  directory?: string
}
