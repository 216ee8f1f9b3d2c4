package dev.holdfast.lock.quorum;

import dev.holdfast.lock.spi.MemberList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Why the votes of a member do not count at present. A client may believe that it has a majority, and another one with
 * other members may believe the same. So a server counts only if no other member knows a different one in its place.
 *
 * @param reason completes the sentence "member x does not vote:"
 * @param passes whether that is usual for a while, as after a restart
 */
record Doubt(String reason, boolean passes) {

    /**
     * Returns null if the votes count.
     *
     * @param named the ids that were named to the members then
     * @param asked when the members were asked last
     * @param memory how long before that the answer of a member counts that is silent now
     */
    static @Nullable Doubt of(Member member, List<Member> members, List<String> named, long asked, long memory) {
        if (member.keepsNoList()) return null;
        MemberList own = member.list();
        if (own == null || !member.hasAnsweredSince(asked) || !named.contains(own.id()))
            return new Doubt("it did not tell who the members are", true);
        if (own.members().size() > members.size())
            return new Doubt(
                    "it belongs to a quorum of " + own.members().size() + " servers, not of " + members.size(), false);
        // A request may arrive when it votes again, and nobody knows yet whether it is the right server.
        if (!own.abstention().isZero()) return new Doubt("it may have forgotten votes", true);
        for (Member other : members) {
            if (other == member || !other.hasAnsweredSince(asked - memory)) continue;
            boolean isBefore = members.indexOf(other) < members.indexOf(member);
            if (isBefore && other.id().equals(own.id())) return new Doubt("it is the same server as " + other, false);
            MemberList list = other.list();
            // Who may have forgotten votes may also have forgotten the list.
            if (list == null || !list.abstention().isZero() || list.members().contains(own.id())) continue;
            boolean isRestarted = member.hasAbstainedShortlyBefore(other, memory / 4);
            // So soon after a restart every list lacks the server. That says nothing about other clients.
            if (isRestarted && !other.hasAnsweredSince(asked)) continue;
            return new Doubt(
                    isRestarted
                            ? other + " has not known it for as long as the longest lease"
                            : "other clients have another server in its place, says " + other,
                    isRestarted);
        }
        return null;
    }
}
