package io.pekkoraft.cluster.formation;

import io.pekkoraft.cluster.formation.FormationState.Step;
import java.util.LinkedHashMap;
import java.util.Map;

/** Examples of the messages and stored events for forming and joining a group. */
public final class FormationExamples {

  private FormationExamples() {}

  public static Map<String, Object> all() {
    Statement statement = FormationSerializerTest.STATEMENT;
    Proposal proposal = FormationSerializerTest.PROPOSAL;
    Identity sender = statement.sender();
    Map<String, Object> examples = new LinkedHashMap<>();
    examples.put("statement", statement);
    examples.put("request", new MembersRequest(sender, "pekko://s@h:1", true, false, true, false));
    examples.put("reply", new MembersReply(sender, proposal, proposal.configuration(), true));
    examples.put("not yet", new JoinAnswer(sender, 7, "not yet", true));
    examples.put("promised", new FormationEvent.Promised(proposal));
    examples.put("formed", new FormationEvent.Formed(proposal));
    examples.put("started", new FormationEvent.Started());
    examples.put("joins", new FormationEvent.Joins(proposal, Step.JOINS));
    examples.put("learns", new FormationEvent.Joins(proposal, Step.LEARNS));
    examples.put("returns", new FormationEvent.Joins(proposal, Step.RETURNS));
    examples.put("joined", new FormationEvent.Joined());
    return examples;
  }
}
