/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Injects disk faults into one process: slow or failing fsync calls, and power loss at the worst moment. Loaded with LD_PRELOAD,
 * it intercepts the C library's fsync, fdatasync and rename. Only files under TORTURE_DATA are affected. Faults are requested
 * through control files in the directory TORTURE_ORDERS:
 *   delay  contains the number of microseconds added to each fsync
 *   fail   the next fsync of the Raft log removes this file and fails
 *   cut    the next rename to the vote file ("raft-meta") removes this file, and the file system loses power after the
 *          number of microseconds that the file contained
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <pthread.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <time.h>
#include <unistd.h>

/* EXT4_IOC_SHUTDOWN; with this flag, not even the file system journal is flushed. */
#define CUT_POWER _IOR('X', 125, uint32_t)
#define WITHOUT_JOURNAL 2

typedef int (*sync_call)(int);
typedef int (*rename_call)(const char *, const char *);

struct cut {
    int data;
    long micros;
};

static int is_below_data(const char *path) {
    const char *data = getenv("TORTURE_DATA");
    if (data == NULL) {
        return 0;
    }
    size_t prefix = strlen(data);
    return strncmp(path, data, prefix) == 0 && (path[prefix] == '/' || path[prefix] == '\0');
}

static int is_meant(int fd, char *path, size_t size) {
    char link[64];
    snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
    ssize_t length = readlink(link, path, size - 1);
    if (length < 0) {
        return 0;
    }
    path[length] = '\0';
    return is_below_data(path);
}

static int order(char *path, size_t size, const char *name) {
    const char *orders = getenv("TORTURE_ORDERS");
    return orders != NULL && snprintf(path, size, "%s/%s", orders, name) < (int) size;
}

static long ordered_micros(const char *name) {
    char path[PATH_MAX];
    long micros = 0;
    if (!order(path, sizeof path, name)) {
        return 0;
    }
    FILE *file = fopen(path, "re");
    if (file == NULL) {
        return 0;
    }
    if (fscanf(file, "%ld", &micros) != 1) {
        micros = 0;
    }
    fclose(file);
    return micros;
}

static void wait_for(long micros) {
    struct timespec left = {micros / 1000000, (micros % 1000000) * 1000};
    while (nanosleep(&left, &left) != 0 && errno == EINTR) {
    }
}

static int sync_as_ordered(int fd, sync_call real) {
    char path[PATH_MAX];
    if (is_meant(fd, path, sizeof path)) {
        long micros = ordered_micros("delay");
        if (micros > 0) {
            wait_for(micros);
        }
        char fail[PATH_MAX];
        if (strstr(path, "/log_inprogress_") != NULL && order(fail, sizeof fail, "fail") && unlink(fail) == 0) {
            errno = EIO;
            return -1;
        }
    }
    return real(fd);
}

static void *cut_power(void *argument) {
    struct cut *cut = argument;
    uint32_t how = WITHOUT_JOURNAL;
    wait_for(cut->micros);
    ioctl(cut->data, CUT_POWER, &how);
    close(cut->data);
    free(cut);
    return NULL;
}

static void cut_power_if_ordered(const char *renamed_to) {
    static const char vote[] = "/raft-meta";
    size_t length = strlen(renamed_to);
    size_t suffix = sizeof vote - 1;
    if (length < suffix || strcmp(renamed_to + length - suffix, vote) != 0 || !is_below_data(renamed_to)) {
        return;
    }
    char path[PATH_MAX];
    long micros = ordered_micros("cut");
    if (!order(path, sizeof path, "cut") || unlink(path) != 0) {
        return;
    }
    struct cut *cut = malloc(sizeof *cut);
    if (cut == NULL) {
        return;
    }
    cut->data = open(getenv("TORTURE_DATA"), O_RDONLY | O_CLOEXEC);
    cut->micros = micros;
    pthread_t thread;
    if (pthread_create(&thread, NULL, cut_power, cut) == 0) {
        pthread_detach(thread);
    }
}

int rename(const char *from, const char *to) {
    static rename_call real;
    if (real == NULL) {
        real = (rename_call) dlsym(RTLD_NEXT, "rename");
    }
    int result = real(from, to);
    if (result == 0) {
        cut_power_if_ordered(to);
    }
    return result;
}

int fsync(int fd) {
    static sync_call real;
    if (real == NULL) {
        real = (sync_call) dlsym(RTLD_NEXT, "fsync");
    }
    return sync_as_ordered(fd, real);
}

int fdatasync(int fd) {
    static sync_call real;
    if (real == NULL) {
        real = (sync_call) dlsym(RTLD_NEXT, "fdatasync");
    }
    return sync_as_ordered(fd, real);
}
