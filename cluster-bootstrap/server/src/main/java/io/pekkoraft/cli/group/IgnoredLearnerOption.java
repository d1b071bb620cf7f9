package io.pekkoraft.cli.group;

import picocli.CommandLine;
import picocli.CommandLine.IModelTransformer;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Lets every {@link GroupCommand} accept {@code --learner}, as release 0.2.0 did. A command that
 * has no use for the option ignores it.
 */
public final class IgnoredLearnerOption implements IModelTransformer {
  private static final String NAME = "--learner";

  @Override
  public CommandSpec transform(CommandSpec raft) {
    for (CommandLine command : raft.subcommands().values()) {
      CommandSpec spec = command.getCommandSpec();
      if (spec.userObject() instanceof GroupCommand && spec.findOption(NAME) == null) {
        spec.addOption(OptionSpec.builder(NAME).arity("0").hidden(true).build());
      }
    }
    return raft;
  }
}
