package io.pekkoraft.testkit.purity;

import java.lang.classfile.Attributes;
import java.lang.classfile.CodeElement;
import java.lang.classfile.Instruction;
import java.lang.classfile.Label;
import java.lang.classfile.MethodModel;
import java.lang.classfile.Opcode;
import java.lang.classfile.attribute.CodeAttribute;
import java.lang.classfile.instruction.BranchInstruction;
import java.lang.classfile.instruction.ExceptionCatch;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.LabelTarget;
import java.lang.classfile.instruction.LineNumber;
import java.lang.classfile.instruction.LookupSwitchInstruction;
import java.lang.classfile.instruction.ReturnInstruction;
import java.lang.classfile.instruction.SwitchCase;
import java.lang.classfile.instruction.TableSwitchInstruction;
import java.lang.classfile.instruction.ThrowInstruction;
import java.lang.constant.MethodTypeDesc;
import java.lang.reflect.AccessFlag;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** The instructions of one method, numbered from 0, and the paths between them. */
final class MethodCode {
  static final int END = -1;

  final Class<?> owner;
  final String name;
  final MethodTypeDesc type;
  final boolean isStatic;
  final int locals;
  final List<Instruction> instructions = new ArrayList<>();

  private final String file;
  private final List<Integer> lines = new ArrayList<>();
  private final Map<Label, Integer> labels = new HashMap<>();
  private final List<ExceptionCatch> catches;

  /** For each instruction, those that lie on all paths from it to the end. Filled on demand. */
  private final List<BitSet> unavoidable = new ArrayList<>();

  MethodCode(Class<?> owner, MethodModel method, CodeAttribute code) {
    this.owner = owner;
    name = method.methodName().stringValue();
    type = method.methodTypeSymbol();
    isStatic = method.flags().has(AccessFlag.STATIC);
    locals = code.maxLocals();
    catches = code.exceptionHandlers();
    file =
        method
            .parent()
            .flatMap(model -> model.findAttribute(Attributes.sourceFile()))
            .map(source -> source.sourceFile().stringValue())
            .orElse("Unknown Source");
    int line = -1;
    for (CodeElement element : code) {
      switch (element) {
        case LineNumber number -> line = number.line();
        case LabelTarget target -> labels.put(target.label(), instructions.size());
        case Instruction instruction -> {
          instructions.add(instruction);
          lines.add(line);
        }
        default -> {}
      }
    }
  }

  int line(int at) {
    return lines.get(at);
  }

  /** Formats a place as a stack trace does, so that an IDE links it. */
  String place(int at) {
    return new StackTraceElement(owner.getName(), name, file, line(at)).toString();
  }

  int position(Label label) {
    return Objects.requireNonNull(labels.get(label));
  }

  /** Returns the instructions that can follow if this one does not throw. */
  List<Integer> successors(int at) {
    return switch (instructions.get(at)) {
      case BranchInstruction jump
          when jump.opcode() == Opcode.GOTO || jump.opcode() == Opcode.GOTO_W ->
          List.of(position(jump.target()));
      case BranchInstruction branch -> List.of(at + 1, position(branch.target()));
      case TableSwitchInstruction table -> targets(table.defaultTarget(), table.cases());
      case LookupSwitchInstruction lookup -> targets(lookup.defaultTarget(), lookup.cases());
      case ReturnInstruction _, ThrowInstruction _ -> List.of();
      default -> List.of(at + 1);
    };
  }

  private List<Integer> targets(Label otherwise, List<SwitchCase> cases) {
    return Stream.concat(Stream.of(otherwise), cases.stream().map(SwitchCase::target))
        .map(this::position)
        .toList();
  }

  List<ExceptionCatch> catchesAround(int at) {
    return catches.isEmpty()
        ? catches
        : catches.stream()
            .filter(one -> position(one.tryStart()) <= at && at < position(one.tryEnd()))
            .toList();
  }

  /** Returns the instructions on the paths that begin after one instruction and end at another. */
  BitSet between(int from, int to) {
    BitSet reached = new BitSet();
    Deque<Integer> open = new ArrayDeque<>(successors(from));
    while (!open.isEmpty()) {
      int at = open.pop();
      if (at != to && !reached.get(at)) {
        reached.set(at);
        open.addAll(successors(at));
      }
    }
    return reached;
  }

  /**
   * Returns the body of the innermost loop around an instruction, which is empty if there is none.
   * Compilers end a loop with a jump back to its start.
   */
  BitSet loopAround(int at) {
    int start = END;
    int end = END;
    for (int from = at; from < instructions.size(); from++) {
      for (int to : successors(from)) {
        if (to <= at && to >= start) {
          start = to;
          end = from;
        }
      }
    }
    BitSet body = new BitSet();
    if (start != END) {
      body.set(start);
    }
    for (int known = 0; known < body.cardinality(); ) {
      known = body.cardinality();
      for (int one = end; one > start; one--) {
        if (successors(one).stream().anyMatch(body::get)) {
          body.set(one);
        }
      }
    }
    return body;
  }

  /** Returns the first instruction at which all paths from a branch meet again, or {@link #END}. */
  int meetingPoint(int branch) {
    if (unavoidable.isEmpty()) {
      findUnavoidable();
    }
    return unavoidable.get(branch).stream()
        .filter(at -> at != branch)
        .boxed()
        .max(Comparator.comparingInt(at -> unavoidable.get(at).cardinality()))
        .orElse(END);
  }

  private void findUnavoidable() {
    BitSet all = new BitSet();
    all.set(0, instructions.size());
    instructions.forEach(_ -> unavoidable.add(all));
    for (boolean isChanged = true; isChanged; ) {
      isChanged = false;
      for (int at = instructions.size() - 1; at >= 0; at--) {
        List<Integer> next = successors(at);
        BitSet common = new BitSet();
        if (!next.isEmpty()) {
          common.or(all);
          next.forEach(one -> common.and(unavoidable.get(one)));
        }
        common.set(at);
        isChanged |= !common.equals(unavoidable.set(at, common));
      }
    }
  }

  boolean alwaysThrows() {
    return instructions.stream().noneMatch(ReturnInstruction.class::isInstance);
  }

  boolean calls(String method) {
    return instructions.stream()
        .anyMatch(one -> one instanceof InvokeInstruction call && call.name().equalsString(method));
  }

  /** Returns whether an instruction tests two values for equality, as a search for an id does. */
  boolean testsEquality(int at) {
    Instruction one = instructions.get(at);
    return switch (one.opcode()) {
      case IF_ICMPEQ, IF_ICMPNE -> true;
      case IFEQ, IFNE -> instructions.get(at - 1).opcode() == Opcode.LCMP;
      default ->
          one instanceof InvokeInstruction call && call.name().stringValue().startsWith("equals");
    };
  }
}
