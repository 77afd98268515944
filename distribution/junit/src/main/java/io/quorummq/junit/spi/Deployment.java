/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.junit.spi;

import java.io.Closeable;

/** A started broker or cluster. Closing it stops all nodes and deletes their files. */
public interface Deployment extends Closeable {
    /** Returns the settings with which clients connect. */
    ClientSettings clientSettings();
}
