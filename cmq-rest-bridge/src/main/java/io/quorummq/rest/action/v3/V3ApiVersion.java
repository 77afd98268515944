/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.v3;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The two versions of Tencent Cloud API 3.0 that include CMQ actions: the CMQ version of 2019 and the TDMQ version of
 * 2020.
 */
public enum V3ApiVersion {
    TDMQ("2020-02-17", 1000),
    CMQ("2019-03-04", 1);

    private final String date;
    private final int unitsInASecond;

    V3ApiVersion(String date, int unitsInASecond) {
        this.date = date;
        this.unitsInASecond = unitsInASecond;
    }

    /** Returns the version for a value of the {@code X-TC-Version} header. */
    public static Optional<V3ApiVersion> of(String date) {
        return Stream.of(values()).filter(version -> version.date.equals(date)).findAny();
    }

    /**
     * Returns the internal name of an action of this version. The name has a prefix because API 2.0 uses some of the
     * same action names.
     */
    public String qualify(String action) {
        return name().toLowerCase(Locale.ROOT) + ":" + action;
    }

    long time(long seconds) {
        return seconds * unitsInASecond;
    }
}
