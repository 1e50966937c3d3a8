// What an application needs beyond an adapter: child processes, pipes, signals and data files
// in virtual time, and the source line of each request. ../family_linux.go is the other end.
#ifndef HOLDFAST_APPLICATION_H
#define HOLDFAST_APPLICATION_H
#include "filter.h"
#include "turns.h"
#include <string.h>
#include <limits.h>
#include <sys/socket.h>
#pragma GCC visibility push(hidden)

// The questions of this file. "go generate" copies the numbers to ../protocol_numbers.go.
enum {
	EXITING = 64, EXAMINED, LISTENS, NEXT_PORT, USES_DATA, BORROW, LEND, GO_RUN, BUSY_AT, READS_CLOCK, WILL_SHARE,
	SEEKS_PROCESS, IS_LOG, KNOWS_WAIT, HAS_WAITED, TEMPORARY_FILE,
};

// application reports whether this process belongs to an application in virtual time.
// service reports whether that application is a server that gets requests.
#ifdef SERVER
static inline int application(void) { return 0; }
static inline int service(void) { return 0; }
#else
int application(void), service(void);
#endif

// controlled also requires that the calling thread takes turns.
static inline int controlled(void) { return application() && turns(); }

// start_application connects a new process image to the simulator, and start_child the child
// of a fork. reconnect does so again if the program has closed the connection.
void start_application(const char *socket_name), start_child(void), reconnect(void);

// tell_text is tell with a text, whose length is the question's b. ask_text also returns the
// simulator's answer.
void tell_text(int64_t what, int64_t a, const char *text);
int64_t ask_text(int64_t what, int64_t a, const char *text);

// touch is called before the process first uses something that it shares with others. Up to
// there, all runs are the same, and can start from a copy.
enum touch { BY_FORK, BY_SHARING, BY_NETWORK, BY_MEMORY, BY_LOG };
void touch(enum touch);

// touch_data is touch for a data file, unless the simulator takes that for a log, which it decides by the ways in
// which the file is used. A service reports each data file, because a checkpoint may follow some.
enum way { TO_APPEND, TO_STAT, AS_DATA };
void touch_data(const char *path, enum way);

// may_be_log reports whether workers write a file, and it is not in the run's directory.
int may_be_log(const char *path);

// appended_file returns the path of a descriptor that can only append to such a file, or null. descriptor_path returns
// that of any descriptor.
const char *appended_file(int fd, char path[PATH_MAX]), *descriptor_path(int fd, char path[PATH_MAX]);

// ask_touch lets the simulator copy the process. Like any question it restarts the count of spins, unless
// keeps_spins is set.
void ask_touch(int is_sharing, int keeps_spins);

// touch_clock is called before the process reads the time of day. A worker that starts late can be
// a copy from there. Only the first read after file_opened was set counts, because loading files is
// what makes a start slow.
#ifdef SERVER
static inline void touch_clock(void) {}
#else
void touch_clock(void);
#endif
extern int file_opened;

// note_clock tells the simulator that this process may remember the time of day.
void note_clock(void);

// locate has the runtime report the source line of a request on a connection (see connection_number),
// or with -1 on a file.
void locate(int number), prepare_runtime(void);

// skip_taken_names is called when a file or directory cannot be created as a temporary one, because it exists.
void skip_taken_names(void);

// prepare_classes records or preloads the classes of a JVM. It runs Java code, which is not
// possible where the JVM itself is the caller, as it may be for a file.
void prepare_classes(void);

// run_compiler lets a JVM's compiler do the work that it has been given.
void run_compiler(void);

// stop_compiler gives it no more turns. After an adapter's warm-up, each copy would compile the
// same methods again, and end before that pays off.
void stop_compiler(void);

// What a runtime writes to this descriptor is the location of its next request.
enum { LOCATION_FD = INT32_MAX };
void set_location(const char *text, size_t size);

// is_stream reports whether a descriptor is a pipe or a socket, which another process may serve.
int is_stream(int fd);

// wait_for waits until a descriptor has an event. It returns 0 or -EINTR.
long wait_for(int fd, short event);

// write_pipe is a blocking write to a pipe.
long write_pipe(int fd, const char *from, size_t n);

// connect_local connects a Unix socket, if its peer is part of the application.
long connect_local(int fd, const struct sockaddr *to, socklen_t len);

// open_file is openat, with a request to the simulator if the file holds data.
long open_file(int dir, const char *path, int flags, int mode);

// trusted_path returns the file to read in the place of a path. That is another file only for a bundle of certificate
// authorities, and its name is valid until the next call. TLS libraries in C read through streams.
enum bundle_reader { ANY_READER, TLS_LIBRARY };
const char *trusted_path(int dir, const char *path, enum bundle_reader reader);

// is_shared reports whether a path is in the run's directory, or names a file that workers write.
int is_shared(const char *path);

// is_private reports whether a path is in the directory of the hooks and of a service's temporary files.
int is_private(const char *path);

// seek_process is called before a process finds out whether another exists, and seek_in_proc before it uses any path.
void seek_process(int id), seek_in_proc(const char *path);

// examine is called before a process looks at a path or changes it, without opening it. It reports
// whether the path is shared. examine_status is for the calls that learn no more than stat does.
int examine(int dir, const char *path), examine_status(int dir, const char *path);

// examine_directory is called before a process lists a directory.
void examine_directory(const char *path);

// These make the request for an operation on a directory that holds data. A path is relative to the descriptor dir.
void before_listing(int dir, const char *path);
void before_removing(int dir, const char *path);
void before_renaming(int dir, const char *path);

// resolve returns a path that is relative to a directory's descriptor as an absolute path.
const char *resolve(int dir, const char *path, char resolved[PATH_MAX]);

// The following functions list the paths that a migration uses, and do nothing in any other program. Each is called
// before the use. INPUT_UNKNOWN stands for uses that cannot be listed.
enum input { INPUT_EXAMINED = 'E', INPUT_READ = 'R', INPUT_LISTED = 'L', INPUT_WRITTEN = 'W', INPUT_UNKNOWN = 'U' };
void start_inputs(void), note_path(enum input kind, int dir, const char *path);
void note_opened(int dir, const char *path, int flags), note_stream(const char *path, const char *mode);
void note_pattern(const char *pattern), note_program(const char *path, char *const env[], int keeps_library);

// note_call lists what a system call that a program makes by its number opens for reading.
void note_call(long number, const long arguments[3]);

// note_mapped_files lists the executable and its libraries, which the loader opens past this library.
void note_mapped_files(void);

// stat_extended is the system call statx.
struct statx;
long stat_extended(int dir, const char *path, int flags, unsigned mask, struct statx *s);

// stamp gives a file that has just been written the virtual time. stamp_open_files does so for
// those whose descriptors were passed to watch_time.
void stamp(int dir, const char *path), watch_time(int fd), stamp_open_files(void);

// guard_program keeps this process and its children off the real network.
void guard_program(void);

// has_prefix is false for a null prefix, such as an environment variable that is not set.
static inline int has_prefix(const char *text, const char *prefix) {
	return prefix && !strncmp(text, prefix, strlen(prefix));
}

// restore_environment returns a child's environment with the variables that save_environment has found. Its buffer
// needs environment_size entries.
void save_environment(void);
int environment_size(char *const env[]);
char *const *restore_environment(char *const env[], char *buffer[]);

// The descriptor that leads to the simulator is recognized by its inode.
void note_simulator(int fd);
int is_simulator(int fd);

// original_id is the process ID that a copy has inherited, or 0. forget_original makes the
// child of a copy use its own.
int original_id(void);
void forget_original(void);

// fork_tree_copies returns in each copy of an application's process, which start_copy has
// connected to the simulator.
void fork_tree_copies(void), start_copy(int parent);

// borrow_descriptor returns what the simulator or an earlier process of the copy has made in the
// place of a descriptor of the original, or a negative number.
int borrow_descriptor(int64_t key);

// unlinked_key is the key of a file without a name.
int64_t unlinked_key(uint64_t inode);

// list_memory reports whether renew_memory can give a copy shared memory of its own.
int list_memory(void);
void renew_memory(void);

// note_semaphore is note_created for a named semaphore.
void note_semaphore(const char *name);

// is_compiler_cache reports whether a path is where Python or tsx keeps compiled code, which is not data.
int is_compiler_cache(const char *path);

// renew_scratch gives a copy the empty directory that owned_file has excused.
void renew_scratch(void);

// receive_descriptor receives one that is sent with a single byte.
long receive_descriptor(int from, int flags);

// update_adopted adds a child to a copy, or with a wait status reports its exit. reap_adopted is
// waitpid with WNOHANG for those children. "go generate" copies the limit to the Go side.
enum { MAX_SERVICE_PROCESSES = 256 };
void update_adopted(int id, int status), forget_adopted(void);
long reap_adopted(int id, int *status, int options);

#pragma GCC visibility pop

#define NEXT(name) \
	static __typeof__(name) *real; \
	if (!real) real = dlsym(RTLD_NEXT, #name)

#endif
