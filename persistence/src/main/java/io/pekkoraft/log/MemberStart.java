package io.pekkoraft.log;

import io.pekkoraft.annotation.StableApi;

/**
 * The latest known start of a member.
 *
 * @param member the member's name
 * @param incarnation the identity of its data directory
 * @param number a number that is greater than that of any earlier start on the same disk. Two
 *     starts on copies of one disk have different numbers
 */
@StableApi
public record MemberStart(NodeId member, long incarnation, long number) {}
