package dev.runbook.etcd.core.identity;

import java.util.ArrayList;
import java.util.List;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * An entry in a cluster's member list or in a snapshot's {@code members} bucket. A snapshot may also list members of an
 * earlier cluster, because etcd 3.4 does not delete old members during a restore.
 *
 * @param name the member name, which is empty if the member was added but never started
 * @param learner whether the member is a non-voting learner
 */
public record Member(MemberId id, String name, List<String> peerUrls, List<String> clientUrls, boolean learner) {
    public Member {
        peerUrls = List.copyOf(peerUrls);
        clientUrls = List.copyOf(clientUrls);
    }

    /**
     * Parses the JSON in which etcd stores a member (etcd: server/etcdserver/api/membership/member.go), or throws
     * IllegalArgumentException.
     */
    public static Member parseJson(MemberId id, byte[] json) {
        try {
            JsonNode member = JsonMapper.shared().readTree(json);
            if (!member.isObject()) {
                throw new IllegalArgumentException("not a JSON object");
            }
            return new Member(
                    id,
                    member.path("name").asString(""),
                    toStringList(member.path("peerURLs")),
                    toStringList(member.path("clientURLs")),
                    member.path("isLearner").asBoolean(false));
        } catch (JacksonException malformed) {
            throw new IllegalArgumentException(malformed.getOriginalMessage(), malformed);
        }
    }

    private static List<String> toStringList(JsonNode array) {
        var texts = new ArrayList<String>();
        array.forEach(element -> texts.add(element.asString("")));
        return texts;
    }
}
