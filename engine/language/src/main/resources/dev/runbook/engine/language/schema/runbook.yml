# The fixed part of the JSON Schema of a runbook. JsonSchemas adds the step types, the input types and the name patterns.
$schema: 'https://json-schema.org/draft/2020-12/schema'
title: Runbook
description: 'A list of steps to run on hosts. See docs/reference/runbook-format.md. `runbook validate` performs additional checks that a schema cannot express.'
type: object
required: [steps]
additionalProperties: false
properties:
  name: {description: 'The name of the runbook in plans and messages. May refer to inputs.', $ref: '#/$defs/inputText'}
  description: {description: 'The purpose of the runbook.', $ref: '#/$defs/text'}
  hosts: {description: 'The default hosts for steps that do not specify their own.', $ref: '#/$defs/hosts'}
  require_hosts: {description: 'Hosts that must all take part in the run. The run is refused if one of them is excluded or unreachable.', $ref: '#/$defs/hosts'}
  strategy:
    description: 'With `linear` (default), hosts wait for each other after each step, except between file steps. With `free`, hosts do not wait for each other between steps that affect each host independently.'
    enum: [linear, free, null]
  inputs:
    description: 'Values that are passed on the command line with -e name=value.'
    type: [object, 'null']
    propertyNames: {}
    additionalProperties: {$ref: '#/$defs/input'}
  inputs_from:
    description: 'Files or shipped runbooks whose inputs this runbook declares too.'
    anyOf: [{type: [string, 'null']}, {type: array, items: {type: string}}]
  serial: {$ref: '#/$defs/serial'}
  handlers:
    description: 'Steps that run on the hosts on which a step that notifies them has changed something.'
    type: [array, 'null']
    items: {$ref: '#/$defs/steps/items'}
  vars: {description: 'Named values, which expressions refer to by name.', $ref: '#/$defs/namedValues'}
  environment: {$ref: '#/$defs/step/properties/environment'}
  outputs: {description: 'Named values that an including runbook refers to as steps.<id>.<name>.', $ref: '#/$defs/namedValues'}
  allow: {$ref: '#/$defs/allow'}
  finally:
    description: 'The command, uri and debug steps that run on the controller after the run has ended. They can use run.outcome.'
    type: array
    minItems: 1
    items: {$ref: '#/$defs/step'}
  steps:
    description: 'The steps, in execution order. The strategy determines where hosts wait for each other.'
    $ref: '#/$defs/steps'
$defs:
  steps:
    type: array
    minItems: 1
    items:
      if: {required: [block]}
      then: {$ref: '#/$defs/block'}
      else:
        if: {required: [include]}
        then: {$ref: '#/$defs/include'}
        else:
          anyOf: [{$ref: '#/$defs/step'}, {$ref: '#/$defs/task'}]
  names:
    anyOf: [{type: [string, 'null']}, {type: array, items: {type: string}}]
  # JsonSchemas adds the modules and the keywords.
  task:
    description: 'A task with an Ansible module. `runbook validate` checks its arguments.'
    type: object
    additionalProperties: false
    patternProperties: {'^with_': {}}
  # JsonSchemas adds the keys that blocks and includes have in common with steps.
  block:
    type: object
    additionalProperties: false
    properties:
      block: {description: 'Steps that share the other keys of this block.', $ref: '#/$defs/steps'}
      rescue: {description: 'Steps that run on the hosts on which a step of the block has failed.', $ref: '#/$defs/steps'}
      always: {description: 'Steps that run after the block, also after a failure.', $ref: '#/$defs/steps'}
      serial: {$ref: '#/$defs/serial'}
  include:
    type: object
    additionalProperties: false
    properties:
      include:
        description: 'The path of a YAML file, relative to this file, or the name of a shipped runbook.'
        type: string
        not: {$ref: '#/$defs/expression'}
      with:
        description: 'Values for the inputs of the included file. Other inputs get the value of the input of the same name in this file, or their default.'
        $ref: '#/$defs/namedValues'
      serial: {$ref: '#/$defs/serial'}
  serial:
    description: 'The number of hosts in each batch. A batch runs all steps before the next batch starts.'
    anyOf: [{type: integer, minimum: 1}, {$ref: '#/$defs/expression'}, {type: 'null'}]
  namedValues: {type: [object, 'null']}
  expression:
    description: 'A string with Jinja. Its names and types are checked when the runbook is loaded.'
    type: string
    pattern: '\{[{%]'
  duration: {description: 'A duration with a unit, such as 500ms, 90s, 10m or 1h30m.', type: string}
  path:
    description: 'The path of a file on the controller, relative to the current directory, or the URL of a backup in a store, such as s3://bucket/prod/latest.'
    type: string
    pattern: '\S'
  text: {type: [string, number, 'null'], not: {type: string, pattern: '\{[{%]'}}
  inputText: {type: [string, number, 'null']}
  hosts:
    description: 'An Ansible-style host pattern of groups, hosts, globs or subscripts such as group[0]. Use & to intersect and ! to exclude. May refer to inputs.'
    anyOf: [{type: [string, number, 'null']}, {type: array, minItems: 1, items: {type: [string, number]}}]
  allow:
    description: 'The `runbook validate` rules to suppress, each with a reason.'
    type: [array, 'null']
    items:
      type: object
      additionalProperties: false
      required: [rule, reason]
      properties:
        rule:
          description: 'The code or name of the rule.'
          type: [string, number]
          pattern: '\S'
          not: {$ref: '#/$defs/expression'}
        reason:
          description: 'The reason why the rule does not apply.'
          type: [string, number]
          pattern: '\S'
          not: {$ref: '#/$defs/expression'}
  input:
    anyOf:
      - {enum: []}
      - type: object
        additionalProperties: false
        properties:
          type: {enum: [], default: string}
          required:
            description: 'Whether the input must be provided on the command line. An input without a default is required.'
            type: [boolean, 'null']
          default: {description: 'The value to use if the input is not provided on the command line.'}
          description: {$ref: '#/$defs/text'}
          from:
            description: 'For a path input, the relative path or the shipped name of a runbook that creates the file if no path is provided on the command line. The apply command runs that runbook first and passes the file as its `to` input.'
            type: [string, 'null']
          from_if:
            description: 'The name of a string input with an empty default. The runbook in `from` then runs only if that input is set, and derives a new file from the provided file.'
            type: [string, 'null']
          choices: {description: 'The allowed values of the input.', type: [array, 'null'], items: {type: [string, number]}}
        allOf:
          - if: {properties: {required: {const: true}}, required: [required]}
            then: {properties: {default: {type: 'null'}}}
  step:
    type: object
    additionalProperties: false
    patternProperties: {'^with_': {}}
    properties:
      name: {description: 'The name of the step in plans and messages. May refer to inputs.', $ref: '#/$defs/inputText'}
      id:
        description: 'The ID that later steps use to refer to the outputs of this step, as in steps.<id>.<output>.'
        type: [string, 'null']
      hosts: {description: 'A host pattern that overrides the hosts of the runbook for this step.', $ref: '#/$defs/hosts'}
      when:
        description: 'A Jinja condition, or a list of conditions that must all be true. The step is skipped on the other hosts.'
        type: [boolean, string, array, 'null']
        items: {type: [boolean, string]}
      timeout:
        description: 'The timeout for the waits and commands of this step. May refer to inputs.'
        anyOf: [{$ref: '#/$defs/duration'}, {$ref: '#/$defs/expression'}, {type: 'null'}]
      vars: {description: 'Named values, which expressions refer to by name.', $ref: '#/$defs/namedValues'}
      loop:
        description: 'A list. The step is repeated for each entry, which expressions refer to as `item`.'
        anyOf: [{type: array}, {$ref: '#/$defs/expression'}]
      delegate_to:
        description: 'The host that executes the step on behalf of each host of the step, or `localhost` for the controller. May refer to inputs.'
        type: [string, number, 'null']
      notify: {description: 'The names or topics of the handlers to run if the step changes the host.', $ref: '#/$defs/names'}
      listen: {description: 'Only for a handler: further names under which steps can notify it.', $ref: '#/$defs/names'}
      if_present: {description: 'Whether to skip hosts that lack the component on which the step acts. By default, such a host fails the plan.', type: [boolean, 'null']}
      run_once: {description: 'Whether to run the step only on its first host.', type: [boolean, 'null']}
      tags:
        description: 'Tags for selecting the step with --tags. A step with the tag `always` is always selected.'
        anyOf:
          - {type: [string, number, boolean, 'null'], not: {$ref: '#/$defs/expression'}}
          - {type: array, items: {type: [string, number]}}
      on_failure:
        description: 'The action to take if the step fails: `rollback` (default), `stop` to leave all hosts in their current state for inspection, or `continue` to report the failure and go on.'
        enum: [rollback, stop, continue, null]
      environment:
        description: 'Environment variables for command and uri steps. Steps inherit them from the runbook, blocks and includes. The values may contain secrets.'
        anyOf: [{type: [object, 'null'], additionalProperties: {type: [string, number, boolean]}}, {$ref: '#/$defs/expression'}]
      retries:
        description: 'How many times the step is tried again after a failed attempt.'
        anyOf: [{type: [integer, 'null'], minimum: 0}, {$ref: '#/$defs/expression'}]
      delay:
        description: 'The pause between two attempts, in seconds. The default is 5. A get-url step takes a duration.'
        anyOf: [{type: number}, {$ref: '#/$defs/duration'}, {$ref: '#/$defs/expression'}, {type: 'null'}]
      until: {description: 'A condition on the registered result that an attempt must meet.', $ref: '#/$defs/step/properties/when'}
      changed_when: {description: 'A condition that decides whether the step has changed something.', $ref: '#/$defs/step/properties/when'}
      failed_when: {description: 'A condition that decides whether the step has failed.', $ref: '#/$defs/step/properties/when'}
      register: {description: 'The variable that receives the result of the step.', type: string}
      loop_control: {description: 'The settings of the loop, such as `loop_var`, `label` and `break_when`.', type: object}
      ignore_errors: {description: 'Whether the run continues if the step fails.', $ref: '#/$defs/step/properties/no_log'}
      diff: {description: 'Whether the plan shows the changes to a file.', $ref: '#/$defs/step/properties/no_log'}
      no_log:
        description: 'Whether to keep the output of the step out of the journal.'
        anyOf: [{type: [boolean, 'null']}, {$ref: '#/$defs/expression'}]
      allow: {$ref: '#/$defs/allow'}
