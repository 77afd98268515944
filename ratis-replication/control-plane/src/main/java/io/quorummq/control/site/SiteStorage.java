/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.site;

import java.io.IOException;
import java.util.function.UnaryOperator;

/** The files of a node whose site is paired. Each change is durable when it returns, and can be repeated after a crash. */
public interface SiteStorage {
    /** Returns this node's site. */
    Site site();

    /** Returns this node's label. */
    String self();

    SiteState state();

    /** Changes the state atomically, and returns the new one. */
    SiteState update(UnaryOperator<SiteState> change);

    /** Turns the standby's copy into the files of a member of a new cluster. */
    void promote(Promotion promotion) throws IOException;

    /** Moves the files of the member to their own directory, with its Raft logs and its identity. */
    void setAside(FormerFiles files) throws IOException;

    /** Returns whether the files are still there, because the operator may delete them. */
    boolean has(FormerFiles files);

    /** Undoes {@link #setAside}, and moves whatever the node has copied since out of the way. */
    void takeBack(FormerFiles files) throws IOException;

    void delete(FormerFiles files) throws IOException;
}
