// SPDX-License-Identifier: Apache-2.0

package catalogue

import "github.com/spawnery/spawnery-operator/api/v1alpha1"

func fieldsIgnored(kind string) []Entry {
	return entries(kind, v1alpha1.ConditionFieldsIgnored,
		isTrue(v1alpha1.ReasonPersistentOnly, Warning, "An Ephemeral group sets fields that apply only to a Persistent group. The message names the fields. "+
			"The condition is informational, and is removed when no field is ignored."),
		isTrue(v1alpha1.ReasonWorldsArePrivate, Warning, "A group with `privateWorlds` sets `sleep.awake`, which has no effect on private worlds."),
		isTrue(v1alpha1.ReasonOrdinalOutOfRange, Warning, "Entries of `stoppedOrdinals` are equal to or greater than `replicas`, so they do not stop any world. The message names the entries."),
	)
}

func templateCopied(kind string) []Entry {
	return entries(kind, v1alpha1.ConditionTemplateCopied,
		isFalse(v1alpha1.ReasonWorldLeftOut, None, "A world folder in `server.template` was not copied, because the data directory already has that folder. "+
			"The condition is informational, and is absent if everything was copied."),
		isFalse(v1alpha1.ReasonJarKept, None, "A jar in `server.template` was not copied, because the world has one with that name that no layer is known to have copied. "+
			"To use the template's jar, delete the world's and restart the server."),
	)
}

func foldersWritable(kind string) []Entry {
	return entries(kind, v1alpha1.ConditionFoldersWritable,
		isFalse(v1alpha1.ReasonFolderOwnedByRoot, Warning, "A folder that contains a mount belongs to root and could not be replaced, so the game cannot write to it. "+
			"The message names the folder and the remedy. The condition is present only in this case."),
	)
}

func settingsRestored(kind string) []Entry {
	return entries(kind, v1alpha1.ConditionSettingsRestored,
		isFalse(v1alpha1.ReasonSettingKept, Warning, "`level-name` was removed from the spec but keeps its value, because the earlier world does not exist. "+
			"Or the record of the earlier values was damaged. The condition is present only in these cases."),
	)
}

func settingsIgnored(kind string) []Entry {
	return entries(kind, v1alpha1.ConditionFieldsIgnored,
		isTrue(v1alpha1.ReasonSettingIgnored, Warning, "A setting in `server.properties` or in Paper's files is not in effect. "+
			"The message names the setting, the cause and the remedy. The condition is present only in this case."),
	)
}
