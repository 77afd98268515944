/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.v3;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** The two versions of API 3.0 that know CMQ. */
public enum Version {
    TDMQ("2020-02-17", 1000),
    CMQ("2019-03-04", 1);

    private final String date;
    private final int unitsInASecond;

    Version(String date, int unitsInASecond) {
        this.date = date;
        this.unitsInASecond = unitsInASecond;
    }

    /** By the header {@code X-TC-Version}. */
    public static Optional<Version> of(String date) {
        return Stream.of(values()).filter(version -> version.date.equals(date)).findAny();
    }

    /** What an action of this version is called here: API 2.0 has some of the same names. */
    public String qualify(String action) {
        return name().toLowerCase(Locale.ROOT) + ":" + action;
    }

    long time(long seconds) {
        return seconds * unitsInASecond;
    }
}
