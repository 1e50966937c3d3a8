package postgres

import "github.com/holdfast-io/holdfast/internal/app/wire"

// superuser also names the database that programs use.
const superuser = wire.ManagedName

// Template is the data from which each run starts. Worker processes get it as JSON.
type Template struct {
	Installation
	// Library is the path of the servers' preload library.
	Library string
	// Root is a private directory that has the template and the directories of all servers. Data is the template.
	Root, Data string
	// UID is the user that runs the servers, or 0 for the current user.
	UID int
	// KnowsOnlyASCII is true if the machine has no locale in which other characters are letters.
	KnowsOnlyASCII bool `json:",omitempty"`
}
