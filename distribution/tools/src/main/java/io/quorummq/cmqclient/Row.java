/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cmqclient;

import java.util.List;
import java.util.Map;

/** An object of an answer, whose members are taken by name. */
public record Row(Map<String, Object> members) {
    /** Empty where there is none. */
    public String text(String name) {
        return CmqReply.text(members, name);
    }

    /** 0 where there is none. */
    public long number(String name) {
        return CmqReply.number(members, name);
    }

    /** Whether this member says yes. */
    public boolean is(String name) {
        return number(name) == 1;
    }

    /** The objects of a list; none where there is none. */
    public List<Row> rows(String name) {
        return CmqReply.objects(members, name).stream().map(Row::new).toList();
    }
}
