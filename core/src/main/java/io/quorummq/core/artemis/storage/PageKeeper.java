/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.storage;

/**
 * Decides which page files of an address stay on disk after all their messages were consumed, so that a rewind can
 * replay them.
 */
@FunctionalInterface
public interface PageKeeper {
    /** Returns whether the page must not be deleted yet. */
    boolean retainsPage(long page);
}
