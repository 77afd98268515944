/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.bench;

/** A benchmark worker that runs on its own thread. */
abstract class ThreadWorker implements BenchWorker {
    private static final long JOIN_MILLIS = 10_000;

    private final Thread thread;
    private final RoundMetrics meter;
    private final String name;

    ThreadWorker(String name, RoundMetrics meter) {
        this.name = name;
        this.meter = meter;
        this.thread = new Thread(this::runAndRecordFailure, name);
        thread.setDaemon(true);
    }

    /** Runs the worker until it has finished. */
    abstract void work() throws Exception;

    /** Closes the worker's resources. */
    abstract void release() throws Exception;

    final void failed(Throwable failure) {
        meter.failed(name.replaceAll("-\\d+$", "") + ": " + FailureFormatter.text(failure));
    }

    private void runAndRecordFailure() {
        try {
            work();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (Exception e) {
            failed(e);
        }
    }

    @Override
    public void start() {
        thread.start();
    }

    @Override
    public boolean ended() {
        return !thread.isAlive();
    }

    @Override
    public void close() {
        thread.interrupt();
        try {
            release();
            thread.join(JOIN_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (Exception e) {
            failed(e);
        }
    }
}
