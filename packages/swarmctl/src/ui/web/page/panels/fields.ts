/** The props of an action's inputs. */
export interface Props<Action> {
  readonly initial: Action;
  readonly onChange: (action: Action) => void;
}
