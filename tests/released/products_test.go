package released

import "github.com/holdfast-io/holdfast/internal/app/causes"

// product is a deployed product in the track record. Its driver is a holdfast.yaml in testdata/products/NAME.
type product struct {
	name, software string
	// conda has the packages of its runtime.
	conda string
	// programs and invariant describe the test.
	programs, invariant string
	// cause is that of the finding, or "" for a pass. judgment is why that verdict is true, in Markdown.
	cause    causes.ID
	judgment string
}

func (p product) driver() string { return "tests/released/testdata/products/" + p.name }

const python = "python=3.12 pip"

var products = []product{
	{
		name: "pretix", software: "pretix 2026.10.1", conda: python,
		programs: "gunicorn, Celery, the periodic job", invariant: "the last ticket is sold once",
		judgment: "An advisory lock covers the quota's check and the order",
	},
	{
		name: "netbox", software: "NetBox 4.7.3", conda: python + " libpq",
		programs: "gunicorn, RQ", invariant: "an address is allocated once, and its webhook is called once",
		cause: "work-interrupted",
		judgment: "The webhook is also called if the commit fails. This shows " +
			"[in real time](../tests/released/testdata/products/netbox/confirm.sh) too. Its maintainers have fixed " +
			"[other rollbacks](" + github + "netbox-community/netbox/pull/23017); no report of this one was found",
	},
	{
		name: "airflow", software: "Airflow 3.3.2", conda: python,
		programs: "the API server, two schedulers, the Dag processor", invariant: "a task's call is made once",
		cause:    "work-interrupted",
		judgment: "By design, a scheduler runs the orphaned task of a crashed scheduler again",
	},
	{
		name: "n8n", software: "n8n 1.123.81", conda: "nodejs=22",
		programs: "the main process, two workers", invariant: "an execution's call is made once",
		cause:    "work-interrupted",
		judgment: "[By design](" + github + "n8n-io/n8n/pull/7526), the job of a crashed worker is run again",
	},
	{
		name: "oscar", software: "django-oscar 4.2.1", conda: python,
		programs: "gunicorn", invariant: "no more is allocated than is in stock", cause: causes.Race,
		judgment: "Nothing locks the stock between its check and the order, as " +
			"[#4524](" + github + "django-oscar/django-oscar/issues/4524) notes",
	},
}
