/* SPDX-License-Identifier: Apache-2.0 */
package ledger;

import jakarta.transaction.Transaction;
import java.io.File;
import java.util.concurrent.locks.LockSupport;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.jboss.tm.FirstResource;

/**
 * A third resource that pauses a transaction while both brokers have prepared it. The test creates the file NAME.requested,
 * which becomes NAME.paused, and deletes that to continue.
 */
abstract class Pause implements XAResource {
    private final String name;

    Pause(String name) {
        this.name = name;
    }

    static void enlistIfRequested(String queue, Transaction transaction) throws Exception {
        for (var pause : new Pause[] {new BeforeDecision(queue), new AfterDecision(queue)}) {
            if (pause.file("requested").exists()) {
                transaction.enlistResource(pause);
                return;
            }
        }
    }

    private File file(String state) {
        return new File(System.getProperty("jboss.server.base.dir"), name + "." + state);
    }

    void pause() {
        if (file("requested").renameTo(file("paused"))) {
            while (file("paused").exists()) {
                LockSupport.parkNanos(100_000_000);
            }
        }
    }

    @Override
    public int prepare(Xid xid) {
        return XA_OK;
    }

    @Override
    public void commit(Xid xid, boolean onePhase) {}

    @Override
    public void rollback(Xid xid) {}

    @Override
    public void start(Xid xid, int flags) {}

    @Override
    public void end(Xid xid, int flags) {}

    @Override
    public void forget(Xid xid) {}

    @Override
    public Xid[] recover(int flags) {
        return new Xid[0];
    }

    @Override
    public boolean isSameRM(XAResource other) {
        return other == this;
    }

    @Override
    public int getTransactionTimeout() {
        return 0;
    }

    @Override
    public boolean setTransactionTimeout(int seconds) {
        return false;
    }

    /** Is prepared last. After a crash, recovery must roll back the brokers' branches. */
    private static final class BeforeDecision extends Pause {
        BeforeDecision(String queue) {
            super(queue + "-undecided");
        }

        @Override
        public int prepare(Xid xid) {
            pause();
            return XA_RDONLY;
        }
    }

    /** Is committed first. After a crash, recovery must commit the brokers' branches. */
    private static final class AfterDecision extends Pause implements FirstResource {
        AfterDecision(String queue) {
            super(queue + "-decided");
        }

        @Override
        public void commit(Xid xid, boolean onePhase) {
            pause();
        }
    }
}
