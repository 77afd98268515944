/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The log of what people delete, move and allow. */
public final class Audit {
    private static final Logger LOG = LoggerFactory.getLogger("io.quorummq.audit");
    private static final int USER_LENGTH_MAX = 200;
    private static final int TEXT_LENGTH_MAX = 4000;

    private Audit() {}

    /** One line, whatever the texts hold. */
    public static void log(String user, String what) {
        LOG.info("{}: {}", OneLine.of(user, USER_LENGTH_MAX), OneLine.of(what, TEXT_LENGTH_MAX));
    }
}
