/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.storage;

/** Decides which pages are retained after all their messages were consumed. */
@FunctionalInterface
public interface PageKeeper {
    /** Returns whether the page must not be deleted yet. */
    boolean retainsPage(long page);
}
